# Each of these guests would fail on host1: 201 has a VLAN tag on a bridge without a port, 202 has more
# sockets times cores than host1 has CPUs, and 203 was started with the newer QEMU of host2.
# spot tries none of these moves and shuts them down. 204 was started on host1, and moves back.
home: reference
hosts: [{ name: host1, cores: 4, isolated_bridges: [vmbr1] }, { name: host2, qemu: "10.0", bridges: [vmbr1] }]
guests:
  - { vmid: 201, kind: ct, host: host2, disks: [{ storage: nas }], config: { net0: "name=eth0,bridge=vmbr1,tag=20" } }
  - { vmid: 202, kind: vm, host: host1, disks: [{ storage: nas }], cores: 4, config: { sockets: "2", vcpus: "4" } }
  - { vmid: 203, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 204, kind: vm, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202, 203, 204] }, prefer: [host2, host1], restart: true, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 16:00
ends: Mon 18:30
expect:
  - { at: "Mon 18:25", off: [host2], stopped: [201, 202, 203], running: { 204: host1 } }
  - { at: "Mon 17:00", running: { 202: host2, 204: host2 } }
  - { from: "Mon 17:00", until: "Mon 18:30", at_most: { moves: 0 }, of: [201, 202, 203] }
