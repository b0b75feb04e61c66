# spot restarts while host2 is off. It still knows that PVE will resume the VM, and sends no contrary warning.
home: reference
backups: [{ id: nightly, schedule: "02:30", storage: nas, vmid: "201", lasts: 40m }]
hosts: [{ name: host2, vzdump: { mode: stop } }]
guests: [{ vmid: 201, kind: vm, onboot: true, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: { hibernate: { else: shutdown } } }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
begins: Mon 17:00
events:
  - { at: "Mon 23:00", service_down: 2m }
ends: Tue 01:00
expect:
  - { until: "Mon 22:30", warned: [backup_stops_guest], of: [201] }
  - { from: "Mon 22:30", at_most: { notices: 0 } }
