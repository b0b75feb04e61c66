# A film may keep host2 on until its short window. It does not boot then, so its `min_on` does not begin anew.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: "off" }]
guests:
  - { vmid: 103, host: host1 }
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm }], onboot: true }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 1h }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "21:00", to: "22:00" }] }
    - { name: sync, hosts: [host2], run: [{ from: "00:00", for: 10m }] }
begins: Mon 20:45
events:
  - { at: "Mon 21:30", load: { guest: 130, cpu: 25% } }
  - { at: "Mon 22:30", policy: { timezone: UTC } } # The forecast is read after this.
  - { at: "Mon 23:20", load: { guest: 130, cpu: 1% } }
ends: Tue 01:30
expect: []
