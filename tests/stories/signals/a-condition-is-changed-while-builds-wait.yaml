# Six builds wait. The owner then raises the limit to more than ten: the runner may finish its present build, and
# half an hour later host3 sleeps.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, state: stopped, onboot: true, tags: [runner], disks: [{ storage: nas }] }
settings: { signals: { builds: 6 } }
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
begins: Mon 18:00
events:
  - { at: "Mon 20:00", policy: { policies: [{ name: ci, hosts: [host3], when: "builds > 10" }] } }
ends: Mon 22:00
expect:
  - { from: "Mon 18:20", until: "Mon 20:25", on: [host3], running: { 180: host3 } }
  - { at: "Mon 21:15", off: [host3] }
  - { at_most: { notices: 0 } }
