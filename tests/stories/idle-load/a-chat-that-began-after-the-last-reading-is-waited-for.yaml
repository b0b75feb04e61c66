# The minutes of the guest are read every ten minutes. So the first bursts of each chat pass for those of the job, until
# the reading before the sleep.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, host: host2, onboot: true, disks: [{ storage: local-lvm }], kind: vm, name: models, cores: 4, spikes: { every: 5m, for: 45s, cpu: 40% } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:54", load: { guest: 201, cpu: 60%, bursts: { every: 3m, for: 45s } } }
  - { at: "Tue 00:00", load: { guest: 201, cpu: 1% } }
  - { at: "Tue 22:51", load: { guest: 201, cpu: 60%, bursts: { every: 4m, for: 45s } } }
  - { at: "Wed 00:00", load: { guest: 201, cpu: 1% } }
ends: Wed 02:00
expect:
  - { from: "Mon 22:00", until: "Tue 00:00", running: [201] }
  - { from: "Tue 01:00", until: "Tue 16:00", off: [host2] }
  - { from: "Tue 22:00", until: "Wed 00:00", running: [201] }
  - { from: "Wed 01:00", off: [host2] }
