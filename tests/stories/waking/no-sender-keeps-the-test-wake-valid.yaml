# A wake that sent no packet says nothing about host3, which still sleeps after its next use.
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
  - { at: "Mon 18:00", interface_down: vmbr0 }
  - { at: "Mon 18:05", up: host3, for: 20m }
  - { at: "Mon 18:40", interface_up: vmbr0 }
  - { at: "Mon 18:45", press: host3 }
ends: Tue 02:00
expect:
  - { at: "Mon 19:00", on: [host3] }
  - { at: "Tue 01:00", off: [host3] }
