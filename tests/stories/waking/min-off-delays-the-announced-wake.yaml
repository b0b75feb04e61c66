# A guest with a long start-up delay would have host2 woken half an hour early, but its `min_off` forbids that.
# The status names the time at which it is really woken.
home: reference
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], startup: { up: 1500 } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_off: 2h }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 06:20
events:
  - { at: "Mon 06:30", down: host2, yes: true }
ends: Mon 08:20
expect:
  - { from: "Mon 06:45", until: "Mon 07:59", off: [host2] }
  - { at: "Mon 08:15", on: [host2] }
