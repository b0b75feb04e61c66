# host3 could take the vote at 15:00, but a film keeps host2 on. After the film, host2 goes off
# without another half hour of notice. The status must not promise one.
home: stock
guests:
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: afternoon, hosts: [host3], run: [{ from: "15:00", for: 5h }] }
begins: Mon 09:00
events:
  - { at: "Mon 14:45", load: { guest: 111, cpu: 3%, network: 625 kB/s } }
  - { at: "Mon 15:45", load: { guest: 111, cpu: 1%, network: 0 kB/s } }
ends: Mon 17:00
expect:
  - { from: "Mon 14:45", until: "Mon 15:45", running: { 111: host2 } }
  - { at: "Mon 16:20", on: [host3], off: [host2] }
