# Two VMs of the HA manager and one without it are moved from host2 to host1 inside its window: the first by the HA
# manager, the
# others manually. On the next day host2's window opens anew.
home: reference
guests:
  - { vmid: 120, kind: vm, name: mail, host: host2, memory_mib: 1024, ha: started, disks: [{ storage: nas }] }
  - { vmid: 121, kind: vm, name: mail2, host: host2, memory_mib: 1024, ha: started, disks: [{ storage: nas }] }
  - { vmid: 122, kind: vm, name: plain, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120, 121, 122] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Tue 16:00
events:
  - { at: "Tue 16:30", relocate: { guest: 120, to: host1 } }
  - { at: "Tue 16:40", move_guest: { guest: 121, to: host1 } }
  - { at: "Tue 16:50", move_guest: { guest: 122, to: host1 } }
ends: Wed 09:00
expect:
  - { at: "Wed 08:30", running: { 122: host2 } }
  - { at: "Wed 08:30", running: { 121: host2 } }
  - { at: "Wed 08:30", running: { 120: host2 } }
