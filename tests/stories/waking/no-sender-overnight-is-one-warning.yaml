# The link is down until long after the schedule has started. The owner is warned of host2 once.
home: reference
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Tue 01:00", interface_down: vmbr0 }
  - { at: "Tue 10:30", interface_up: vmbr0 }
ends: Tue 11:15
expect:
  - { until: "Tue 01:30", warned: [no_sender], of: [host2] }
  - { from: "Tue 01:30", at_most: { notices: 0 } }
  - { at: "Tue 10:45", running: [201] }
  - { from: "Tue 10:30", over: [host2] }
