# host3 is switched off by its button during a chat, so its case may be open. Neither open pages nor a
# new one wakes it that evening; twelve hours later the next request does.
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
  - { at: "Mon 20:15", press: host3 }
  - { at: "Mon 20:20", door: llm }
  - { at: "Mon 20:35", door: llm }
  - { at: "Mon 23:00", door: llm }
  - { at: "Tue 10:00", door: llm }
ends: Tue 10:18
expect:
  - { from: "Mon 20:05", until: "Mon 20:15", running: { 200: host3 } }
  - { from: "Mon 20:25", until: "Tue 09:59", off: [host3] }
  - { at: "Mon 23:01", told: [200] }
  - { from: "Tue 10:05", until: "Tue 10:18", running: { 200: host3 } }
