# The policy has no MAC address for a host, so no wake is even tried. The owner is warned that it is not ready.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 07:00
ends: Mon 09:00
expect:
  - { from: "Mon 08:00", until: "Mon 08:20", warned: [host_not_ready], of: [host2] }
