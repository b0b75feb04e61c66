# An idle guest is started minutes after the window, while the host only lingers. It keeps the host on for 4 hours, as
# it would at 22:59.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 410, kind: ct, name: films, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 32 }], state: stopped, onboot: true }
  - { vmid: 411, kind: vm, name: photos, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 32 }], state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 10 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 45, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 110, wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 12:00
events:
  - { at: "Tue 22:40", stop_guest: 411 }
  - { at: "Tue 22:42", task: { host: host2, kind: qmrestore, for: 25m } }
  - { at: "Tue 23:08", start_guest: 411 }
ends: Wed 18:00
expect:
  - { from: "Tue 23:10", until: "Wed 03:00", running: { 411: host2 } }
  - { from: "Wed 04:00", until: "Wed 16:45", off: [host2] }
  - { at: "Wed 17:10", running: { 411: host2 } }
  - { warned: [goes_off], of: [host2] }
