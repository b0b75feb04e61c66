# anna keeps host3 on until two in the afternoon, and builds keep it on until noon. It sleeps after both.
# In the evening the mains fail while anna works there again: her lease stays in force, and the waiting builds do not
# count.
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
    - { name: ci, hosts: [host3], when: "builds > 0", rest_when: "mains = battery" }
settings: { signals: { builds: 0, mains: online } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", signal: { builds: 3 } }
  - { at: "Mon 10:00", up: host3, until: "Mon 14:00", by: anna }
  - { at: "Mon 12:00", signal: { builds: 0 } }
  - { at: "Mon 18:00", up: host3, for: 2h, by: anna }
  - { at: "Mon 19:00", signal: { builds: 3, mains: battery } }
ends: Mon 22:00
expect:
  - { from: "Mon 09:10", until: "Mon 13:59", on: [host3] }
  - { from: "Mon 14:45", until: "Mon 17:59", off: [host3] }
  - { from: "Mon 18:10", until: "Mon 19:59", on: [host3] }
  - { from: "Mon 20:45", off: [host3] }
