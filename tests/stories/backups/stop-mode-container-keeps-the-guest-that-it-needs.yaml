# host3 is on only because a container on host2 needs its VM. A backup in mode `stop` stops that
# container for an hour, and PVE then starts it again. The VM must still be there.
home: reference
guests:
  - { vmid: 130, kind: ct, name: office, host: host2, disks: [{ storage: nas }], needs: [200] }
  - { vmid: 200, kind: vm, name: database, host: host3, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown, needs: [200] }
    - { match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 09:00
events:
  - { at: "Mon 12:00", backup: { host: host2, guests: [130], for: 90m, mode: stop } }
ends: Mon 15:00
expect:
  - { from: "Mon 11:00", running: { 200: host3 } }
  - { from: "Mon 13:32", running: { 130: host2 } }
