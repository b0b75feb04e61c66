# host1 has an older QEMU than VM 201 needs, so no migration is tried, and host2 stays on.
# After the update of host1 the VM moves, and host2 sleeps.
home: reference
hosts: [{ name: host2, qemu: "10.0" }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2, host1], otherwise: keep-awake }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 17:30
events: [{ at: "Mon 19:00", upgrade_qemu: { host: host1, version: "10.0" } }]
ends: Mon 20:00
expect:
  - { from: "Mon 17:30", until: "Mon 19:00", running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Mon 18:30", told: [201] }
  - { at: "Mon 19:55", running: { 201: host1 }, off: [host2] }
