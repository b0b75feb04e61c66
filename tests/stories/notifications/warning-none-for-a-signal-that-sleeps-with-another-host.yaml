# The server of a signal runs on host2 and sleeps with it, although the signal is for host3.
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
    - { name: films, hosts: [host3], when: "sessions > 0" }
settings: { signals: { sessions: 0 } }
begins: Mon 22:00
events:
  - { at: "Mon 23:00:20", signal: { sessions: null } }
ends: Mon 23:30
expect:
  - { at: "Mon 23:25", off: [host2, host3] }
  - { from: "Mon 23:00", at_most: { notices: 0 } }
