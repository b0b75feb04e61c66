# Steady seeding of 200 kB/s, and a night from 01:00 to 06:00. spot warns in the second night, and host2 sleeps once
# `sent` is raised.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: ct, name: qbittorrent, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: hours, hosts: [host2], run: [{ from: "06:00", to: "01:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:10", load: { guest: 200, cpu: 3%, network: 200 kB/s } }
  - { at: "Wed 12:00", policy: { guests: [{ match: { any: true }, otherwise: shutdown, in_use: { sent: 300 kB/s } }] } }
ends: Thu 06:00
expect:
  - { from: "Mon 17:10", until: "Thu 00:55", running: [200] }
  - { from: "Wed 00:55", until: "Wed 01:30", warned: [stays_on_daily], of: [host2] }
  - { at: "Thu 03:00", off: [host2], over: [host2] }
