# The switch is off for half an hour. Afterwards no host is needed, and the warnings about both end anyway.
home: stock
qdevice: { algorithm: lms, votes: 2, server: 10.0.0.9 }
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  quorum: { qnetd: outside }
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103, 201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Tue 01:00", qdevice: dead }
  - { at: "Tue 01:00", interface_down: vmbr0 }
  - { at: "Tue 01:28", qdevice: alive }
  - { at: "Tue 01:34", interface_up: vmbr0 }
ends: Tue 02:30
expect:
  - { from: "Tue 01:00", off: [host2, host3] }
  - { from: "Tue 01:00", until: "Tue 01:33", not_over: [host2, host3] }
  - { from: "Tue 01:34", over: [host2, host3] }
