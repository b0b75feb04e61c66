# The request ends 31 minutes before a window. That is so close to the shortest sleep that neither the reply nor the
# notification names a certain time. Once the VM has migrated, the host does sleep, or the VM would only move back.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [101] }, prefer: [host3, host1], local_disks: move }
  policies:
    - { name: days, hosts: [host3], run: [{ from: "08:00", to: "18:00" }] }
begins: Mon 05:45
events:
  - { at: "Mon 06:00", up: host3, for: 89m }
ends: Mon 08:05
expect:
  - { from: "Mon 06:10", until: "Mon 07:29", on: [host3] }
  - { from: "Mon 07:35", until: "Mon 07:55", off: [host3] }
  - { from: "Mon 08:00", on: [host3] }
