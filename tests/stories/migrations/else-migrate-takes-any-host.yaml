# Three VMs prefer only host3, and have `hibernate: { else: migrate }`. The first is hibernated. PVE cannot hibernate
# the second, which belongs to the HA manager, and fails with the third. These two migrate to another host.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 134, kind: vm, name: desk, host: host3, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 135, kind: vm, name: office, host: host3, memory_mib: 1024, ha: started, disks: [{ storage: nas }] }
  - { vmid: 136, kind: vm, name: lab, host: host3, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  guests:
    - { match: { vmid: [134, 135, 136] }, prefer: [host3], otherwise: { hibernate: { else: migrate } } }
  policies:
    - { name: club, hosts: [host3], run: [{ from: "0 18 * * Mon", for: 1h }] }
begins: Mon 18:00
events:
  - { at: "Mon 18:30", hibernation_fails: 136 }
ends: Mon 20:30
expect:
  - { from: "Mon 20:00", off: [host3], saved: [134], running: [135, 136] }
