# The Bulk Suspend of the datacenter pauses a VM in memory, and its Bulk Start resumes it. spot does not interfere.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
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
  - { at: "Mon 13:00", bulk_suspend: { host: host1, guests: [130], datacenter: true } }
  - { at: "Mon 14:00", bulk_start: { host: host1, guests: [130], datacenter: true } }
ends: Mon 19:00
expect:
  - { from: "Mon 12:00", until: "Mon 17:55", on: [host2], at_most: { starts: 0, shutdowns: 0 } }
  - { at: "Mon 14:05", running: { 130: host2 } }
  - { at: "Mon 18:30", off: [host2] }
