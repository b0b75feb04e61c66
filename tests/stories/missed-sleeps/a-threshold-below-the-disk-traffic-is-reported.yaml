# After the warning, the owner sets `sent` and `traffic` to 2.5 times the rate in PVE's network graph. But `traffic`
# also counts disks, so the warning is not over.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: docker, cores: 4, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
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
  - { at: "Mon 17:10", load: { guest: 200, cpu: 4%, network: 240 kB/s, disk: 500 kB/s } }
  - { at: "Wed 18:00", policy: { guests: [{ match: { vmid: [200] }, otherwise: shutdown, in_use: { traffic: 600 kB/s, sent: 600 kB/s } }] } }
ends: Fri 06:00
expect:
  - { from: "Tue 22:55", until: "Tue 23:30", warned: [stays_on_daily], of: [host2] }
  - { from: "Mon 17:10", on: [host2], not_over: [host2] }
