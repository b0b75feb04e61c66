# The quiet hours end when the job begins, which leaves no time for the boot.
home: reference
guests: [{ vmid: 130, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "130", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, quiet: [{ from: "22:00", to: "03:00" }] }
  policies:
    - { name: backups, hosts: [host3], for_backups: { storage: nas } }
begins: Mon 19:00
ends: Mon 22:00
expect:
  - { warned: [backup_missed], of: [host3] }
