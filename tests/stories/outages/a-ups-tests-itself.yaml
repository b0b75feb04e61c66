# The UPS tests itself for a minute every Monday. host3 stays on, and its VM runs on. In the afternoon the mains really
# fail: within six minutes host3 is off. It returns when the mains have been back for a quarter of an hour; a further
# failure of a few seconds changes nothing.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: runner }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 12h }] }
    - { name: battery, hosts: [host3], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:01", signal: { mains: online } }
  - { at: "Mon 14:00", signal: { mains: battery } }
  - { at: "Mon 14:20", signal: { mains: online } }
  - { at: "Mon 14:25", signal: { mains: battery } }
  - { at: "Mon 14:26", signal: { mains: online } }
ends: Mon 17:00
expect:
  - { from: "Mon 08:15", until: "Mon 14:01", running: { 180: host3 } }
  - { from: "Mon 14:06", until: "Mon 14:40", off: [host3] }
  - { from: "Mon 14:50", running: { 180: host3 } }
  - { at_most: { shutdowns: 1 }, of: [180] }
