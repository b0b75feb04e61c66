# The owner moves two VMs to host1 with Bulk Migrate. Their old host sleeps on time, and they are not moved back.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: other, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Mon 17:15", bulk_migrate: { host: host2, guests: [130, 131], to: host1 } }
ends: Tue 08:30
expect:
  - { from: "Mon 17:25", running: { 130: host1, 131: host1 } }
  - { at: "Mon 18:15", off: [host2] }
