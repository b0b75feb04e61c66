# No rule says where guests belong. host2 sleeps at night, so its VMs move to host1. The HA manager runs one of them.
# In the morning they return to the hosts where their owner had put them.
# On Tuesday he moves the build VM to host1 himself. It stays there.
# The VMs of host1 never move.
home: reference
hosts:
  - { name: host1, memory_gib: 64 }
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: mail, host: host2, ha: started, disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: build, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Tue 12:00", migrate: { guest: 203, to: host1 } }
ends: Wed 09:30
expect:
  - { running: { 100: host1, 101: host1, 102: host1 } }
  - { running: [201, 202, 203] }
  - { at: "Mon 19:15", off: [host2] }
  - { at: "Tue 08:30", running: { 201: host2, 202: host2, 203: host2 } }
  - { from: "Tue 12:05", running: { 203: host1 } }
  - { at: "Wed 08:30", running: { 201: host2, 202: host2 } }
