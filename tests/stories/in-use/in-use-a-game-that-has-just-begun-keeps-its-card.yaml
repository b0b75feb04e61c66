# A language model waits for the graphics card of the games, whose lease ends a minute after a game has begun.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 200, kind: vm, name: llm, host: host3, state: stopped, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
settings: { doors: { llm: { guest: 200, idle: 2h } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: games }, prefer: [host3], otherwise: shutdown, in_use: wait }
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
begins: Sat 14:50
events:
  - { at: "Sat 15:00", up: 160, for: 1h, by: anna }
  - { at: "Sat 15:45", door: llm }
  - { at: "Sat 15:59", load: { guest: 160, cpu: 60% } }
  - { at: "Sat 16:10", load: { guest: 160, cpu: 1% } }
ends: Sat 16:45
expect:
  - { from: "Sat 15:10", until: "Sat 16:29", running: [160], stopped: [200] }
  - { from: "Sat 16:38", running: [200], stopped: [160] }
  - { warned: [guest_waits], of: [200] }
