# Builds wait when the CI's server stops answering. Their number is unknown, so host3 stays on, and its owner is
# notified.
# At six the server is back, and no build waits. Its next outage wakes no host.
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
  - { at: "Mon 10:00", signal: { builds: null } }
  - { at: "Mon 18:00", signal: { builds: 0 } }
  - { at: "Mon 20:00", signal: { builds: null } }
ends: Tue 08:00
expect:
  - { from: "Mon 08:15", until: "Mon 18:10", running: { 180: host3 } }
  - { at: "Mon 10:30", told: [host3] }
  - { from: "Mon 18:45", until: "Tue 08:00", off: [host3] }
