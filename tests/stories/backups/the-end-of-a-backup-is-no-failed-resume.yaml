# A VM is resumed, shut down from inside, and backed up. PVE shows it in prelaunch for some seconds after the backup has
# released its lock. That causes no warning, and host2 goes off.
# This is a race.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: { hibernate: { else: shutdown } } }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 17:30
events:
  - { at: "Tue 22:00", crash_guest: 130 }
  - { at: "Tue 22:50", backup: { host: host2, guests: [130], for: 20m } }
ends: Tue 23:30
expect:
  - { from: "Tue 22:45", at_most: { notices: 0 } }
  - { at: "Tue 23:15", off: [host2] }
