# A plain `spot down` lasts until the window of host3, but host2 needs its storage earlier. The status says so.
# A restart of spot does not take that command for an unfinished one, and names no time for it.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: san, kind: iscsi, shared: true, served_by: host3 }]
guests:
  - { vmid: 201, kind: vm, host: host2, disks: [{ storage: san }] }
  - { vmid: 301, kind: ct, host: host3, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true, serves: [{ storage: san, busy_when: guests }] }
  guests:
    - { match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [301] }, prefer: [host3], otherwise: shutdown, in_use: wait }
  policies:
    - { name: twice, hosts: [host2], run: [{ from: "08:00", for: 1h }, { from: "12:00", for: 2h }] }
    - { name: day, hosts: [host3], run: [{ from: "08:00", for: 3h }] }
begins: Mon 08:15
events:
  - { at: "Mon 10:00", down: host3, yes: true }
  - { at: "Mon 12:05", service_down: 1m }
ends: Mon 13:00
expect:
  - { at: "Mon 11:00", off: [host2, host3] }
  - { at: "Mon 12:55", on: [host3], running: [201] }
