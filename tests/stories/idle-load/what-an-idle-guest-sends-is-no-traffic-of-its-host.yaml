# Together, two guests send more than their host may, and neither is in use.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], idle_load: { network: 115 kB/s } }
  - { vmid: 202, kind: vm, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], idle_load: { network: 115 kB/s } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
ends: Tue 01:00
expect:
  - { from: "Mon 23:10", off: [host2] }
