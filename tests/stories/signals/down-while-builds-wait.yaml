# Builds keep host3 on, and its owner wants it off: `spot down` applies until new builds wait, which is at three.
# At five a person shuts it down by its button and opens it. Waiting builds do not wake it that evening.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, onboot: true, tags: [runner], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: runner }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: ci, hosts: [host3], when: "builds > 0" }
settings: { signals: { builds: 3 } }
begins: Mon 08:00
events:
  - { at: "Mon 10:00", down: host3, by: ada, yes: true }
  - { at: "Mon 13:00", signal: { builds: 0 } }
  - { at: "Mon 15:00", signal: { builds: 2 } }
  - { at: "Mon 17:00", press: host3 }
  - { at: "Mon 18:00", signal: { builds: 0 } }
  - { at: "Mon 19:00", signal: { builds: 5 } }
ends: Mon 23:00
expect:
  - { from: "Mon 08:15", until: "Mon 09:59", on: [host3] }
  - { from: "Mon 10:30", until: "Mon 14:59", off: [host3] }
  - { from: "Mon 15:10", until: "Mon 16:59", on: [host3] }
  - { from: "Mon 17:15", off: [host3] }
