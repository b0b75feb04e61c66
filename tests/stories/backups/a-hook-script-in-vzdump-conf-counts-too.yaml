# The script that stops a VM during the backup and starts it again is set in /etc/vzdump.conf. That is still a restart.
home: single
hosts: [{ name: host1, vzdump: { script: /usr/local/bin/share-the-card } }]
guests:
  - { vmid: 100, kind: vm, name: work, hostpci: ["0000:01:00"], onboot: true }
  - { vmid: 101, name: play, hostpci: ["0000:01:00"], state: stopped }
backups: [{ id: nightly, schedule: "02:00", storage: local, all: 1, lasts: 40m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host1], run: [{ from: "08:00", to: "18:00" }] }
    - { name: backups, hosts: [host1], for_backups: { storage: local, before: 5m } }
begins: Mon 12:00
events:    # the simulator frees the card only when the task has ended, at 02:40:40
  - { at: "Tue 02:15", stop_guest: 100 }
  - { at: "Tue 02:40:42", start_guest: 100 }
  - { at: "Wed 02:15", stop_guest: 100 }
  - { at: "Wed 02:40:42", start_guest: 100 }
ends: Wed 23:00
expect:
  - { at: "Tue 22:00", off: [host1] }
  - { at: "Wed 22:00", off: [host1] }
