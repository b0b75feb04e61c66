# Three hosts with one vote each. host2 is booked off, but stays on for the quorum until host3 is on for a window.
home: equals
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: afternoon, hosts: [host3], run: [{ from: "13:30", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 12:15", down: host2, from: "Mon 12:30", for: 4h }
ends: Mon 14:30
expect:
  - { from: "Mon 12:15", until: "Mon 13:20", on: [host2], off: [host3] }
  - { from: "Mon 13:45", until: "Mon 14:30", on: [host3], off: [host2] }
