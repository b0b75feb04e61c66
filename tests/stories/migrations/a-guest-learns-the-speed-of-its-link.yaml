# A VM of 16 GiB uses a fifth of it. The link's speed is learned by the same figure with which the next wake is planned, so the VM is there in time.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host1, memory_mib: 16384, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8,12 * * *", for: 1h }] }
begins: Mon 07:00
ends: Mon 12:30
events:
  - { at: "Mon 07:01", load: { guest: 130, memory: 20% } }
expect:
  - { at: "Mon 12:00", running: { 130: host2 } }
