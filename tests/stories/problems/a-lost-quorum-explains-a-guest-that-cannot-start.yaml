# host1 hangs, and takes the quorum with it. The hours of a guest on host2 begin, and it cannot start.
# The alarm about the quorum has said that already.
home: reference
guests: [{ vmid: 130, kind: vm, name: games, host: host2, state: stopped, disks: [{ storage: nas }] }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { name: games }, otherwise: shutdown, run: [{ from: "19:00", to: "22:00" }] }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 18:50", crash: host1 }
  - { at: "Mon 20:00", switch_on: host1 }
ends: Mon 20:45
expect:
  - { from: "Mon 18:50", until: "Mon 19:00", warned: [no_quorum] }
  - { from: "Mon 18:50", at_most: { notices: 1 } }
  - { at: "Mon 20:15", running: [130] }
