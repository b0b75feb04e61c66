# A container cannot start. PVE lists it as running for some seconds during each attempt.
# spot does not take that for a start and a shutdown from inside. It tries again, and warns the owner.
# This is a race.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 201, kind: ct, name: wiki, host: host1, state: stopped, memory_mib: 512, starts_on: [] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:40", up: 201, for: 2h }
ends: Mon 08:30
expect:
  - { warned: [guest_waits], of: [201] }
