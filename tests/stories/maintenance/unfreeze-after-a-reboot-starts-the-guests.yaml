# host2 is frozen for an evening update, rebooted and unfrozen. 133 and 135 run around the clock on other days; they must run again.
home: reference
hosts:
  - { name: host1 }
  - { name: host2, state: off }
  - { name: host3, state: off }
guests:
  - { vmid: 133, kind: vm, name: app, host: host1, memory_mib: 2048, disks: [{ storage: nas, gib: 8 }] }
  - { vmid: 135, kind: vm, name: norule, host: host2, memory_mib: 2048, disks: [{ storage: nas, gib: 8 }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [133] }, prefer: [host2, host1] }
    - { match: { vmid: [100, 101, 102] }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 09:00", start_guest: 135 }
  - { at: "Mon 17:00", freeze: host2, by: anna }
  - { at: "Mon 20:00", reboot: host2 }
  - { at: "Mon 20:30", unfreeze: host2, by: anna }
ends: Mon 23:00
expect:
  - { at: "Mon 22:00", running: [133,135] }
