# The reply names the end of the quiet hours, and not the start of the window.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, quiet: [{ from: "13:00", to: "15:00" }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: afternoons, hosts: [host2], run: [{ from: "14:00", to: "20:00" }] }
begins: Mon 11:45
events:
  - { at: "Mon 12:00", down: host2 }
ends: Mon 15:30
expect:
  - { from: "Mon 12:20", until: "Mon 14:55", off: [host2] }
  - { at: "Mon 15:15", on: [host2] }
