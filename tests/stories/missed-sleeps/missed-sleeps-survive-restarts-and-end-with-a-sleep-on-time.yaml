# The service is restarted between the nights and in them. The one warning is over when host2 has slept on time, and not after `spot down`.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: valheim, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "06:00", to: "01:00" }] }
begins: Mon 21:30
events:
  - { at: "Mon 21:50", load: { guest: 200, cpu: 50% } }
  - { at: "Tue 12:00", service_down: 3h }
  - { at: "Wed 03:00", service_down: 5m }
  - { at: "Thu 12:00", service_down: 5m }
  - { at: "Fri 01:30", down: host2, yes: true }
  - { at: "Fri 12:00", policy: { guests: [{ match: { any: true }, otherwise: shutdown, in_use: { cpu: 75% } }] } }
ends: Sat 02:00
expect:
  - { from: "Mon 21:30", until: "Wed 00:55", at_most: { notices: 0 } }
  - { from: "Wed 00:55", until: "Wed 01:15", warned: [stays_on_daily], of: [host2] }
  - { from: "Wed 01:20", until: "Sat 00:55", at_most: { notices: 0 }, not_over: [host2] }
  - { from: "Sat 01:00", over: [host2] }
