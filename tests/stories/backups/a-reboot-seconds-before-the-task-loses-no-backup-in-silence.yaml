# host2 is rebooted after the job is due and before its task begins, and boots slowly. That is not the
# owner's wish to keep it off, so the lost backup is reported when the host is back.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, starts_with_power: true }, { name: host3, state: off }]
settings: { here: outside }
backups: [{ id: nightly, schedule: "02:00", storage: local, all: 1, lasts: 20m }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2, host3], for_backups: { storage: local } }
begins: Mon 22:00
events:
  - { at: "Tue 02:00:36", boot_slow: { host: host2, by: 216s } }
  - { at: "Tue 02:00:36", reboot: host2 }
ends: Tue 05:00
expect:
  - { from: "Tue 02:00", warned: [backup_lost] }
