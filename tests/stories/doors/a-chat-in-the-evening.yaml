# A person chats with a local model on Monday evening: the first request wakes its host, each further one
# keeps it on, and twenty minutes after the last one it sleeps again.
# Only for this kind of door: requests without any load keep the guest on.
home: reference
guests:
  - { vmid: 200, kind: vm, name: llm, host: host3, tags: [gpu], memory_mib: 16384 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
settings: { doors: { llm: { guest: 200, idle: 20m } } }
begins: Mon 18:00
events:
  - { at: "Mon 20:00", door: llm }
  - { at: "Mon 20:15", door: llm }
  - { at: "Mon 20:30", door: llm }
  - { at: "Mon 20:45", door: llm }
ends: Mon 23:00
expect:
  - { from: "Mon 18:15", until: "Mon 19:59", off: [host3] }
  - { from: "Mon 20:05", until: "Mon 21:04", running: { 200: host3 } }
  - { from: "Mon 21:12", until: "Mon 23:00", off: [host3] }
  - { at_most: { notices: 0, moves: 0, shutdowns: 2 } }
