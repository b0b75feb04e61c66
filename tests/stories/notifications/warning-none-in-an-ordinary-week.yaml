# Office hours, a nightly backup, a lease, a reboot for an update and a game: no warning at all.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "100,130", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
    - { match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, idle: 5m }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Thu 07:00
events:
  - { at: "Thu 12:00", reboot: host2 }
  - { at: "Thu 14:00", up: host3, for: 2h, by: anna }
  - { at: "Fri 10:00", service_down: 10s }
  - { at: "Fri 20:00", up: 160, by: tom }
  - { at: "Fri 22:00", stop_guest: 160 }
ends: Sat 12:00
expect:
  - { at_most: { notices: 0 } }
  - { from: "Sat 00:00", backed_up: [100, 130] }
  - { on_for: { host2: { at_least: 20h, at_most: 21h }, host3: { at_least: 4h, at_most: 270m } } }
