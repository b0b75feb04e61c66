# After its window, host2 has time for its `min_off` and a boot, but not for its start-up too. So it stays on for the job.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, onboot: true, startup: { up: 600 }, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_off: 30m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: late, hosts: [host2], run: [{ from: "00:30", to: "01:22" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas } }
begins: Tue 00:10
ends: Tue 02:20
expect:
  - { backed_up: [201] }
