# On the evening after a chat anna powers host3 off by command, and confirms that leases of others end.
# Her command ends that evening's lease and not the next morning's. spot is restarted in between.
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
  - { at: "Mon 20:30", door: llm }
  - { at: "Mon 20:40", down: host3, by: anna, yes: true }
  - { at: "Mon 20:44", door: llm }
  - { at: "Mon 20:50", service_down: 3m }
  - { at: "Mon 20:58", door: llm }
  - { at: "Mon 21:10", door: llm }
  - { at: "Tue 08:00", door: llm }
  - { at: "Tue 08:15", service_down: 3m }
ends: Tue 09:30
expect:
  - { from: "Mon 20:05", until: "Mon 20:20", running: { 200: host3 } }
  - { from: "Mon 21:00", until: "Tue 07:59", off: [host3] }
  - { from: "Tue 08:05", until: "Tue 08:19", running: { 200: host3 } }
  - { from: "Tue 08:27", until: "Tue 09:30", off: [host3] }
