# A VM takes a few minutes longer than its timeout to shut down, as Windows does with updates. The other guests are not
# started again only to be stopped.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 430, kind: vm, name: windows, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 32 }], state: stopped, onboot: true, shutdown_seconds: 360 }
  - { vmid: 431, kind: ct, name: gitea, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 32 }], state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 10 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 45, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 110, wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", to: "18:00" }] }
begins: Mon 19:00
ends: Tue 20:00
expect:
  - { from: "Tue 18:00", until: "Tue 20:00", at_most: { starts: 0 }, of: [431] }
  - { at: "Tue 18:30", off: [host2] }
