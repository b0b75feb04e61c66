# The rule of a VM waits until it is idle, but PVE cannot count the traffic of its only network card. That is worth a
# remark, and no warning.
home: reference
guests: [{ vmid: 110, kind: vm, name: films, host: host2, disks: [{ storage: nas }], config: { hostpci0: "0000:03:00.0", net0: "" } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", lease: 10m, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [110] }, prefer: [host2], otherwise: shutdown, in_use: wait }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 17:15
ends: Mon 17:59
expect:
  - { from: "Mon 17:20", at_most: { notices: 0 }, running: [110] }
