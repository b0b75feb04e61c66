# A photo server indexes its library after midnight, whenever it runs.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 288, kind: vm, name: albums, host: host2, onboot: true, disks: [{ storage: local-lvm }], habits: [{ from: "00:00", for: 2h, cpu: 60% }] }]
backups: [{ id: midnight, schedule: "00:10", storage: local, vmid: "288", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Wed 09:00
events: [{ at: "Wed 10:00", up: host2, for: 1h }]
ends: Sun 04:00
expect:
  - { from: "Wed 23:30", until: "Thu 01:00", backed_up: [288] }
  - { from: "Sat 04:00", off: [host2] }
  - { warned: [goes_off], of: [host2] }
