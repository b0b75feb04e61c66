# A media server on host2 reports its sessions. It cannot be read while host2 is off, which is no fault.
# The build server runs elsewhere. When it fails in the night, the owner is warned.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "0 18 * * *", for: 5h }] }
    - { name: films, hosts: [host2], when: "sessions > 0" }
    - { name: builds, hosts: [host3], when: "builds > 0" }
settings: { signals: { sessions: 0, builds: 0 } }
begins: Mon 22:00
events:
  - { at: "Mon 23:00:20", signal: { sessions: null } }
  - { at: "Tue 02:00", signal: { builds: null } }
ends: Tue 03:00
expect:
  - { from: "Mon 23:05", off: [host2], at_most: { notices: 0 }, of: [host2] }
  - { from: "Tue 02:00", warned: [signal_unread], of: [host3] }
