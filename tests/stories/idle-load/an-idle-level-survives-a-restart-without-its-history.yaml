# After the restart of spot, PVE refuses to show any history. So the sleep waits 20 minutes for that of the host.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], idle_load: { cpu: 12%, network: 40 kB/s } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 20:00", service_down: 1m }
  - { at: "Mon 20:00", answers: { path: rrddata, times: 1000, how: { status: 500 } } }
ends: Tue 01:00
expect:
  - { at: "Mon 23:15", on: [host2], shown: [unread], of: [host2] }
  - { from: "Mon 23:30", off: [host2] }
