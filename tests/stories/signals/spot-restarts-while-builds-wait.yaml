# Builds wait, and spot is restarted just when the CI's server cannot be reached. The last known value still applies:
# host3 stays on. Later the builds are done while spot is stopped once more, and host3 sleeps.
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
  - { at: "Mon 10:05", service_down: 20m }
  - { at: "Mon 14:00", signal: { builds: 2 } }
  - { at: "Mon 15:00", service_down: 10m }
  - { at: "Mon 15:05", signal: { builds: 0 } }
ends: Mon 18:00
expect:
  - { from: "Mon 08:15", until: "Mon 15:10", running: { 180: host3 } }
  - { from: "Mon 16:00", off: [host3] }
