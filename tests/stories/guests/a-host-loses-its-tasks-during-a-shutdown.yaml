# Two VMs are being shut down when their host loses its list of tasks. PVE had accepted both requests, so the tasks may
# still be at work. The slow VM is asked only once. The other one ignores its shutdown, and the owner is told of it.
# This story needs the close pace.
home: reference
guests:
  - { vmid: 130, kind: vm, name: slow, host: host2, shutdown_seconds: 150, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: old, host: host2, deaf: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130, 131] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 18:01", forget_tasks: host2 }
  - { at: "Mon 18:20", stop_guest: 131 }
ends: Mon 19:00
expect:
  - { until: "Mon 18:09", at_most: { shutdowns: 1 }, of: [130] }
  - { until: "Mon 18:09", at_most: { shutdowns: 1 }, of: [131] }
  - { at: "Mon 18:15", on: [host2], told: [131] }
  - { at: "Mon 18:55", off: [host2] }
