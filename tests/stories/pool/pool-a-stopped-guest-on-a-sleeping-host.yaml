# PVE reports nothing of a stopped container on a host that sleeps. It needs no room: it neither wakes its host nor keeps another one on.
home: reference
guests:
  - { vmid: 190, kind: ct, name: test, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: night, hosts: [host3], run: [{ from: "0 22 * * *", for: 1h }] }
begins: Mon 13:00
events:
  - { at: "Mon 16:00", stop_guest: 190 }
ends: Tue 08:30
expect:
  - { from: "Mon 23:15", until: "Tue 07:30", off: [host2, host3] }
