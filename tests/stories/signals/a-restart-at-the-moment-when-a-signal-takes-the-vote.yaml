# spot is restarted when host3 has been on for builds for exactly two hours. host3 takes the vote as it would have,
# and that is a reason to start the batch work of host2 again on host1.
# This is a race.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, local_disks: move, prefer: [host2, host1], preemptible: true }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: builds, hosts: [host3], when: "builds > 0" }
    - { name: dear, rest_when: { is: "price > 0.5", guests: { vmid: [103] } } }
settings: { signals: { builds: 0, price: 0.2 } }
begins: Mon 07:30
events:
  - { at: "Mon 08:30", signal: { builds: 3 } }
  - { at: "Mon 09:30", signal: { price: 0.9 } }
  - { at: "Mon 10:05", signal: { price: 0.2 } }
  - { at: "Mon 10:30", service_down: 5s }
ends: Mon 11:30
expect:
  - { at: "Mon 10:00", stopped: [103] }
  - { at: "Mon 10:28", running: { 103: host2 } }
  - { at: "Mon 11:20", running: { 103: host1 }, on: [host3], off: [host2] }
