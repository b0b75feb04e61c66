# The disk of VM 130 has been moved to the NAS, but its replication job to host1 is still there.
# PVE migrates it live only to that job's target, so it goes to host1 although it prefers host3.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }], replicated_to: [host1] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host3, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
    - { name: evening, hosts: [host3], run: [{ from: "16:00", for: 7h }] }
begins: Mon 17:30
ends: Mon 18:25
expect:
  - { from: "Mon 18:10", until: "Mon 18:25", running: { 130: host1 }, off: [host2] }
  - { at_most: { moves: 1 }, of: [130] }
