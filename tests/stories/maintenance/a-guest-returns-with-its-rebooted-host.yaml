# host3 is rebooted during a lease. Its guest could run on host1 too, and runs again without a command.
home: reference
hosts: [{ name: host3, state: on }]
guests: [{ vmid: 140, kind: vm, host: host3, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [140] }, prefer: [host3, host1] }]
begins: Mon 09:55
events:
  - { at: "Mon 10:00", up: host3, for: 3h }
  - { at: "Mon 10:15", reboot: host3 }
ends: Mon 10:35
expect:
  - { at: "Mon 10:30", running: { 140: host3 } }
