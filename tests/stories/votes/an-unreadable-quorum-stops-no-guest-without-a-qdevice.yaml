# Without a QDevice, quiet polls do not read the live quorum. It cannot be read when the window ends, so host2 must stay
# on, and its guest is not stopped in vain.
home: reference
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "10:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", answers: { path: /manager_status, times: 100000, how: { status: 500 } } }
ends: Mon 11:00
expect:
  - { from: "Mon 09:00", on: [host2], running: [201] }
  - { at: "Mon 10:50", shown: [ha], of: [host2] }
