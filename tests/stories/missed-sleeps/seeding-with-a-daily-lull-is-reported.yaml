# A guest seeds 200 kB/s, with one lull a day. The lull lies in the window, so its host never sleeps. The owner is told.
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
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:10", load: { guest: 200, cpu: 3%, network: 200 kB/s } }
  - { at: "Tue 18:00", load: { guest: 200, cpu: 3%, network: 10 kB/s } }
  - { at: "Tue 18:30", load: { guest: 200, cpu: 3%, network: 200 kB/s } }
  - { at: "Wed 18:00", load: { guest: 200, cpu: 3%, network: 10 kB/s } }
  - { at: "Wed 18:30", load: { guest: 200, cpu: 3%, network: 200 kB/s } }
  - { at: "Thu 18:00", load: { guest: 200, cpu: 3%, network: 10 kB/s } }
  - { at: "Thu 18:30", load: { guest: 200, cpu: 3%, network: 200 kB/s } }
ends: Fri 06:00
expect:
  - { warned: [stays_on_daily], of: [host2] }
