# The model is shut down manually at 21:00 while an open page keeps sending requests: it stays
# off. After a night without requests, the first one in the morning starts it again.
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
settings: { doors: { llm: { guest: 200, idle: 40m } } }
begins: Mon 18:00
events:
  - { at: "Mon 20:00", door: llm }
  - { at: "Mon 20:30", door: llm }
  - { at: "Mon 21:00", stop_guest: 200 }
  - { at: "Mon 21:05", door: llm }
  - { at: "Mon 21:30", door: llm }
  - { at: "Mon 22:00", door: llm }
  - { at: "Mon 22:30", door: llm }
  - { at: "Mon 23:00", door: llm }
  - { at: "Tue 08:00", door: llm }
ends: Tue 08:30
expect:
  - { at: "Mon 20:55", running: { 200: host3 } }
  - { from: "Mon 21:05", until: "Tue 07:59", stopped: [200] }
  - { at: "Mon 22:01", told: [200] }
  - { from: "Mon 22:00", until: "Tue 07:59", off: [host3] }
  - { from: "Tue 08:05", until: "Tue 08:30", running: { 200: host3 } }
