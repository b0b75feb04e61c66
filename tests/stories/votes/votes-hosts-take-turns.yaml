# With one vote each, host2 sleeps while host3 is on for its weekend, and is back before host3 goes.
home: equals
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office-hours, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: weekend-render, hosts: [host3], run: [{ from: "0 9 * * Sat", to: "0 23 * * Sun" }] }
begins: Fri 07:30
ends: Mon 09:00
expect:
  - { from: "Sat 09:45", until: "Sun 22:30", on: [host3], off: [host2] }
  - { from: "Sun 23:20", on: [host2], off: [host3] }
  - { running: [100, 101] }
  - { at_most: { seconds_without_quorum: 0, moves: 3 } }
