# Four wakes send nothing. When the link returns, the rescue of the quorum does not wait for their back-off.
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
  - { at: "Tue 02:17", interface_up: vmbr0 }
ends: Tue 02:40
expect:
  - { at: "Tue 02:29", on: [host2] }
