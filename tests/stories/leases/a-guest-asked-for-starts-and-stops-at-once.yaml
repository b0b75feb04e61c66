# PVE's reports lag behind a host's own answers. The guest waits for no report of its storage, and its
# quick shutdown is not requested again.
home: reference
guests:
  - { vmid: 170, kind: vm, name: render, host: host3, state: stopped, tags: [render], shutdown_seconds: 3, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
begins: Sat 08:00
events:
  - { at: "Sat 09:00", up: 170, for: 2h }
  - { at: "Sat 09:30", down: host3, yes: true }
ends: Sat 10:00
expect:
  - { at: "Sat 09:01:55", running: [170] }
  - { at: "Sat 09:55", off: [host3] }
