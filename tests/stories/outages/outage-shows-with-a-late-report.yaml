# The whole house loses power, and the firmware starts every host. host3 slept before, and must sleep again.
home: reference
hosts: [{ name: host1, memory_gib: 32, starts_with_power: true }, { name: host2, memory_gib: 64, state: off, starts_with_power: true }, { name: host3, memory_gib: 64, state: off, starts_with_power: true }]
guests:
  - { vmid: 130, kind: vm, name: desk, host: host1, memory_mib: 4096, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 11:00", cut: host1 }
  - { at: "Mon 11:00", cut: host2 }
  - { at: "Mon 11:00", cut: host3 }
  - { at: "Mon 11:20", mains_back: host1 }
  - { at: "Mon 11:20", mains_back: host2 }
  - { at: "Mon 11:20", mains_back: host3 }
ends: Mon 16:00
expect:
  - { from: "Mon 12:15", off: [host3] }
