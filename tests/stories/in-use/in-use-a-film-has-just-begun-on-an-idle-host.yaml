# A host with `idle:` stays on for every guest. That includes a film that began too late to count as use at the close.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, idle: { below: 10%, for: 40m } }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:30
events:
  - { at: "Fri 22:59:20", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 23:10", load: { guest: 103, cpu: 1% } }
ends: Sat 00:00
expect:
  - { until: "Fri 23:49", running: [103] }
  - { from: "Fri 23:54", off: [host2] }
