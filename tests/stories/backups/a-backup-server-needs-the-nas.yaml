# The backup server is a VM that needs the NAS VM, and each takes minutes to start. Both serve in time for the job. When the
# owner has shut both down, a warning comes before the next job.
home: reference
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 111 }]
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host2, memory_mib: 1024, disks: [{ storage: nas }], startup: { up: 240 } }
  - { vmid: 111, kind: vm, name: backup, host: host2, memory_mib: 1024, disks: [{ storage: nas }], boot_seconds: 240, needs: [110] }
backups: [{ id: night, schedule: "3:00", storage: pbs, vmid: "100", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: backup }, otherwise: shutdown, serves: pbs, needs: [truenas] }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: pbs } }
begins: Mon 15:00
events:
  - { at: "Tue 16:00", stop_guest: 111 }
  - { at: "Tue 16:02", stop_guest: 110 }
ends: Tue 17:00
expect:
  - { from: "Mon 20:30", until: "Tue 02:40", off: [host2] }
  - { from: "Tue 02:00", until: "Tue 04:00", backed_up: [100] }
  - { warned: [backup_held_off], of: [111] }
