# The link returns shortly before the wake would fail. host3 gets its whole boot time from the first packet.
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
  - { at: "Mon 18:05", up: host3, for: 1h }
  - { at: "Mon 18:05", boot_slow: { host: host3, by: 2m } }
  - { at: "Mon 18:14", interface_up: vmbr0 }
ends: Mon 20:00
expect:
  - { from: "Mon 18:14", until: "Mon 18:30", at_most: { notices: 0 } }
  - { at: "Mon 18:20", on: [host3] }
  - { at: "Mon 19:50", off: [host3] }
