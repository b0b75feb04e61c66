# The HA manager of PVE 9 keeps the shop and its database on one host, and the shop's mirror on another.
# host2's window closes. host1 has no room for both, and the mirror is on host3. So host2 stays on, and the owner is
# notified.
# At eight he moves the mirror to host1.
# Now the shop and its database can go to host3, and host2 sleeps.
home: reference
hosts:
  - { name: host1, version: "9.2.11", memory_gib: 16 }
  - { name: host2, version: "9.2.11" }
  - { name: host3, version: "9.2.11", state: on }
guests:
  - { vmid: 120, kind: vm, name: shop, host: host2, memory_mib: 5120, ha: started, ha_with: [121], ha_apart: [122], disks: [{ storage: nas }] }
  - { vmid: 121, kind: vm, name: database, host: host2, memory_mib: 6144, ha: started, ha_with: [120], disks: [{ storage: nas }] }
  - { vmid: 122, kind: vm, name: mirror, host: host3, memory_mib: 1024, ha: started, ha_apart: [120], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 101, 102] }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: lab, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 15h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", move_guest: { guest: 122, to: host1 } }
ends: Mon 22:00
expect:
  - { running: [120, 121, 122] }
  - { from: "Mon 18:00", until: "Mon 19:59", on: [host2], running: { 120: host2, 121: host2 } }
  - { at: "Mon 19:00", shown: [guest_stays], of: [host2] }
  - { at: "Mon 21:30", off: [host2], running: { 120: host3, 121: host3 } }
