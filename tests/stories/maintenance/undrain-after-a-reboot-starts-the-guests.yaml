# host2 carries two VMs for the night; batch work made room for them. After drain, reboot, undrain they must run again.
home: reference
hosts: [{ name: host1, memory_gib: 16 }, { name: host2, memory_gib: 32 }, { name: host3, memory_gib: 64, state: on }]
guests:
  - { vmid: 140, kind: vm, name: a, host: host2, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: b, host: host3, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 171, kind: vm, name: runner, host: host2, state: stopped, memory_mib: 16384, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [171] }, prefer: [host2], preemptible: true }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 08:00
events:
  - { at: "Mon 20:00", drain: host2, by: anna, yes: true }
  - { at: "Mon 20:30", reboot: host2 }
  - { at: "Mon 20:45", undrain: host2, by: anna }
ends: Tue 07:00
expect:
  - { from: "Mon 21:30", running: [140] }
