# The cluster's list of tasks still shows the first migration as running after its host has told its end.
# spot does not take it for somebody else's task, and begins the second migration without a pause.
home: reference
guests:
  - { vmid: 130, kind: vm, host: host2, memory_mib: 1536, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, host: host2, memory_mib: 1536, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  migrations: { per_host: 1 }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "0 8 * * *", for: 2h }] }
begins: Mon 09:45
events:
  - { at: "Mon 10:00:12", tasks_freeze: { for: 20m } }
ends: Mon 10:35
expect:
  - { at: "Mon 10:12", running: { 130: host1, 131: host1 } }
  - { at: "Mon 10:35", off: [host2] }
