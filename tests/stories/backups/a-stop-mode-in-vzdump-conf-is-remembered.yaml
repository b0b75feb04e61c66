# The job takes mode stop from /etc/vzdump.conf, so the VM is not resumed for it. That still holds after a restart of
# spot, when the file can no longer be read.
home: reference
hosts: [{ name: host2, vzdump: { mode: stop } }]
guests: [{ vmid: 130, kind: vm, name: desk, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }]
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Mon 22:00", service_down: 1m }
  - { at: "Mon 22:00", answers: { path: /vzdump/defaults, times: 1000, how: { status: 500 } } }
ends: Tue 07:00
expect:
  - { from: "Mon 19:00", saved: [130] }
  - { from: "Mon 18:00", until: "Mon 18:30", warned: [backup_hibernated], of: [130] }
  - { from: "Mon 18:30", at_most: { notices: 0 } }
