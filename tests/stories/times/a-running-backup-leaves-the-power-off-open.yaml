# Nobody knows when a backup ends, so the reply names only the earliest power-off.
home: reference
guests:
  - { vmid: 140, kind: ct, name: films, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: days, hosts: [host2], run: [{ from: "06:00", to: "09:30" }, { from: "15:00", to: "23:00" }] }
begins: Mon 05:00
events:
  - { at: "Mon 09:10", backup: { host: host2, guests: [140], for: 70m } }
  - { at: "Mon 09:35", up: host2, for: 10m }
ends: Mon 11:00
expect:
  - { at: "Mon 10:15", on: [host2] }
  - { at: "Mon 10:55", off: [host2] }
