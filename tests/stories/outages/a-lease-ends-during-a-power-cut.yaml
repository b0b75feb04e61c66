# The office VM prefers only host3, and would have moved to host1 at the end of the lease.
# host3 does not start with the mains, so spot wakes it for the VM.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host3, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host3] }
begins: Wed 19:00
events:
  - { at: "Wed 19:35", up: host3, for: 4h }
  - { at: "Wed 23:34", cut: host1 }
  - { at: "Wed 23:34", cut: host3 }
  - { at: "Wed 23:34", spot_loses_power: 2m }
  - { at: "Wed 23:34:30", mains_back: host1 }
  - { at: "Wed 23:34:30", mains_back: host3 }
ends: Thu 01:00
expect:
  - { at: "Wed 23:50", running: [130] }
  - { at: "Thu 00:55", running: { 130: host1 }, off: [host3] }
