# A job takes 40 % for ten seconds a minute. The polls hit it for an hour and then miss it, but PVE's average has it.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: ct, name: library, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }], spikes: { every: 1m, for: 10s, cpu: 40% } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
ends: Sat 06:00
expect:
  - { from: "Mon 23:30", until: "Tue 06:00", off: [host2] }
  - { from: "Tue 23:30", until: "Wed 06:00", off: [host2] }
  - { from: "Wed 23:30", until: "Thu 06:00", off: [host2] }
  - { from: "Thu 23:30", until: "Fri 06:00", off: [host2] }
  - { from: "Fri 23:30", until: "Sat 06:00", off: [host2] }
