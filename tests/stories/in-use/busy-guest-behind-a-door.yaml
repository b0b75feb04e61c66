# One request gives the model work for an hour, which outlasts its door. Later it suspends itself, and the next request
# resumes it.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: llm, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings: { doors: { llm: { guest: 200, idle: 10m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 08:50
events:
  - { at: "Mon 09:00", door: llm }
  - { at: "Mon 09:03", load: { guest: 200, cpu: 90% } }
  - { at: "Mon 10:00", load: { guest: 200, cpu: 1% } }
  - { at: "Mon 10:05", suspend_guest: 200 }
  - { at: "Mon 10:15", door: llm }
ends: Mon 10:50
expect:
  - { from: "Mon 09:05", until: "Mon 10:04", running: [200] }
  - { from: "Mon 10:06", until: "Mon 10:14", stopped: [200] }
  - { at: "Mon 10:17", running: [200] }
  - { from: "Mon 10:40", off: [host3] }
