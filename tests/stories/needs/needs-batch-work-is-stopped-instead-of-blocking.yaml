# A transcoder on host1 is batch work and needs the NAS VM. It is shut down when host2 is to sleep, wakes no host, and
# starts again in the next window.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: transcoder, host: host1, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, serves: tank }
    - { match: { name: transcoder }, needs: truenas, prefer: [host1], preemptible: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }, { from: "10:00", to: "12:00" }] }
begins: Mon 08:30
ends: Mon 10:15
expect:
  - { until: "Mon 08:59", running: [140, 141] }
  - { from: "Mon 09:10", until: "Mon 09:50", off: [host2], stopped: [141] }
  - { from: "Mon 10:05", running: [140, 141] }
