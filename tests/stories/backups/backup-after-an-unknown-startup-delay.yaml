# spot has never seen host2 on, so it does not know the long startup delay. The host is on at 02:00, but no task begins, and
# the owner is warned. The measured start-up outlasts a restart of spot, and the next run ends the problem.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, onboot: true, startup: { up: 600 }, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }]
begins: Tue 01:00
events: [{ at: "Tue 12:00", service_down: 5m }]
ends: Wed 02:30
expect:
  - { from: "Tue 02:00", until: "Tue 02:15", warned: [backup_lost], of: [host2] }
  - { until: "Wed 02:00", not_over: [host2], at_most: { notices: 1 } }
  - { from: "Wed 02:00", backed_up: [201], over: [host2] }
