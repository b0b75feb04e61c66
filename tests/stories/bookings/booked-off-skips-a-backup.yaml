# The host is not woken for a backup while it is booked off, nor afterwards for the run that it has missed.
home: reference
guests:
  - { vmid: 130, kind: vm, name: archive, host: host3, state: stopped, disks: [{ storage: nas }] }
backups:
  - { id: morning, schedule: "08:30", storage: nas, vmid: "130", lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: backups, hosts: [host3], for_backups: { storage: nas, before: 10m } }
begins: Mon 07:30
events:
  - { at: "Mon 07:40", down: host3, from: "Mon 08:20", for: 1h }
ends: Mon 10:00
expect:
  - { from: "Mon 07:30", until: "Mon 10:00", off: [host3] }
  - { from: "Mon 07:40", until: "Mon 10:00", warned_of: [host3] }
