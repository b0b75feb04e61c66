# The source of the queue fails, spot restarts meanwhile, and the first reading afterwards is 0 between two builds.
# host3 stays on until the queue has been empty for a quarter of an hour.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, state: stopped, onboot: true, tags: [runner], disks: [{ storage: nas }] }
settings: { signals: { builds: 3 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: runner }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: ci, hosts: [host3], when: "builds > 0" }
begins: Mon 12:00
events:
  - { at: "Mon 14:00", signal: { builds: null } }
  - { at: "Mon 14:10", service_down: 5m }
  - { at: "Mon 15:00", signal: { builds: 0 } }
  - { at: "Mon 15:05", signal: { builds: 3 } }
  - { at: "Mon 17:00", signal: { builds: 0 } }
ends: Mon 19:00
expect:
  - { from: "Mon 12:20", until: "Mon 17:10", on: [host3], running: { 180: host3 } }
  - { at: "Mon 18:15", off: [host3] }
