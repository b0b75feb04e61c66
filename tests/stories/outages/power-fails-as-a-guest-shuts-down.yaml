# The models VM is being shut down for the sleep of host2 when the power of host2 fails.
# The power is back at nine, and a person switches host2 on.
# The VM was stopped by spot or with its host, not by its owner. On Tuesday at the latest it runs again.
home: reference
guests:
  - { vmid: 130, kind: vm, name: models, host: host2, tags: [gpu], shutdown_seconds: 100, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 18:01:10", cut: host2 }
  - { at: "Mon 21:00", mains_back: host2 }
  - { at: "Mon 21:01", press: host2 }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 17:55", running: [130] }
  - { from: "Mon 18:05", until: "Mon 20:59", off: [host2], stopped: [130] }
  - { at: "Tue 08:20", running: [130] }
