# Five VMs prefer host2, and each has another `otherwise` for the time when it sleeps.
# One migrates. One is shut down. One is hibernated. One cannot be hibernated because of its graphics card: its `else`
# says to shut it down. The last keeps host2 on (`keep-awake`).
# At eight its owner shuts that one down. The others leave, and host2 sleeps. On Tuesday the four run there again.
home: reference
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: desk, host: host2, disks: [{ storage: nas }] }
  - { vmid: 204, kind: vm, name: games, host: host2, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 205, kind: vm, name: render, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2], otherwise: migrate }
    - { match: { vmid: [202] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [203] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }
    - { match: { vmid: [204] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
    - { match: { vmid: [205] }, prefer: [host2], otherwise: keep-awake }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", stop_guest: 205 }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 19:59", on: [host2], running: [201, 202, 203, 204, 205] }
  - { at: "Mon 19:00", shown: [guest_stays], of: [host2] }
  - { from: "Mon 21:30", until: "Tue 07:40", off: [host2], running: { 201: host1 }, saved: [203], stopped: [202, 204] }
  - { at: "Tue 08:30", running: { 201: host2, 202: host2, 203: host2, 204: host2 }, stopped: [205] }
