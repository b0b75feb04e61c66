# A window opens during quiet hours. The host stays off as its owner wishes, so there is no warning
# that its guest waits.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, host: host3, memory_mib: 2048, state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, quiet: [{ from: "07:00", to: "09:30" }] }
  guests:
    - { match: { vmid: [130] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "05:00", to: "06:00" }, { from: "08:00", to: "12:00" }] }
begins: Mon 04:45
ends: Mon 10:00
expect:
  - { from: "Mon 06:30", until: "Mon 09:25", off: [host3] }
  - { at: "Mon 09:45", running: [130] }
  - { at_most: { notices: 0 } }
