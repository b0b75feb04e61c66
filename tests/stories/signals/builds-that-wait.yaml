# The CI runs on host3, which sleeps. At ten three builds wait: host3 wakes, and its runner starts.
# At noon no build waits. host3 sleeps soon after, and wakes again for one build in the evening.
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
settings: { signals: { builds: 0 } }
begins: Mon 08:00
events:
  - { at: "Mon 10:00", signal: { builds: 3 } }
  - { at: "Mon 11:30", signal: { builds: 1 } }
  - { at: "Mon 12:00", signal: { builds: 0 } }
  - { at: "Mon 20:00", signal: { builds: 1 } }
ends: Mon 21:00
expect:
  - { from: "Mon 08:00", until: "Mon 09:59", off: [host3] }
  - { from: "Mon 10:10", until: "Mon 12:10", running: { 180: host3 } }
  - { from: "Mon 12:45", until: "Mon 19:59", off: [host3] }
  - { at: "Mon 20:10", running: { 180: host3 } }
