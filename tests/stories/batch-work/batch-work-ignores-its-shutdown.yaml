# The games need the card of a training run, which ignores its shutdown. It is asked once, and the owner is told why the games wait.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 173, kind: vm, name: training, host: host3, state: stopped, deaf: true, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [160] }, prefer: [host3], otherwise: shutdown }
    - { match: { vmid: [173] }, prefer: [host3], preemptible: true }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 14 * * *", for: 7h }] }
begins: Sat 13:30
ends: Sat 16:00
events:
  - { at: "Sat 15:00", up: 160, for: 2h }
expect:
  - { at_most: { shutdowns: 1 }, of: [173] }
  - { at: "Sat 15:30", running: [173], told: [160] }
