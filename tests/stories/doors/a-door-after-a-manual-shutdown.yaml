# host3 is off until tomorrow. Its owner switches it on at eleven and off again at noon. A request for the model at one
# does not wake it, because its case may be open.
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
  policies:
    - { name: days, hosts: [host3], run: [{ from: "0 9 * * *", to: "0 18 * * *" }] }
settings: { doors: { llm: { guest: 200, idle: 20m } } }
begins: Mon 08:30
events:
  - { at: "Mon 10:00", down: host3, by: anna, yes: true }
  - { at: "Mon 11:00", press: host3 }
  - { at: "Mon 12:00", press: host3 }
  - { at: "Mon 13:00", door: llm }
ends: Mon 17:00
expect:
  - { from: "Mon 12:10", until: "Mon 16:50", off: [host3] }
