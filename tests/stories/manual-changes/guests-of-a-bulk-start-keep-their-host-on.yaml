# Half an hour before the window ends, the owner starts a VM with the Bulk Start of its host, and one with that of the
# datacenter. Both run on like guests that were started one by one.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: other, host: host3, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Mon 17:30", bulk_start: { host: host2, guests: [130] } }
  - { at: "Mon 17:30", bulk_start: { host: host1, guests: [131], datacenter: true } }
ends: Mon 19:00
expect:
  - { from: "Mon 17:31", running: { 130: host2, 131: host3 } }
