# The games and a language model share one graphics card. Anna's lease for the games ends while a door keeps the host on for the model, which waits for the card. The games would be shut down now if the door were not there, so they give way; during her lease they do not.
# Only for this kind of door: requests without any load keep the guest on.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 200, kind: vm, name: llm, host: host3, state: stopped, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
settings: { doors: { llm: { guest: 200, idle: 40m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
begins: Sat 14:00
ends: Sat 18:30
events:
  - { at: "Sat 15:00", up: 160, for: 1h, by: anna }
  - { at: "Sat 15:45", door: llm }
  - { at: "Sat 16:15", door: llm }
  - { at: "Sat 16:40", stop_guest: 200 }
expect:
  - { from: "Sat 15:10", until: "Sat 15:59", running: [160], stopped: [200] }
  - { from: "Sat 16:10", until: "Sat 16:39", running: [200], stopped: [160] }
  - { from: "Sat 17:40", until: "Sat 18:30", off: [host3] }
  - { from: "Sat 14:00", until: "Sat 18:30", at_most: { shutdowns: 1, starts: 1 }, of: [160] }
