# No time server answers after a reboot. A booking still wakes its host and starts its guest.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
guests:
  - { vmid: 130, kind: vm, name: db, host: host3, state: stopped, disks: [{ storage: nas }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:35", up: 130, from: "Mon 09:00", for: 1h }
  - { at: "Mon 08:00", spot_loses_power: 2m }
  - { at: "Mon 08:01", clock_state: unsynchronised }
ends: Mon 09:35
expect: [{ at: "Mon 09:30", running: [130] }]
