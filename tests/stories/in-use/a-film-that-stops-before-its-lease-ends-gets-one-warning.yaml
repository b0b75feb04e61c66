# A film stops 35 minutes before the end of a request that named none. That may be a pause, so the power-off is announced by one warning.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, lease: 2h, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 07:50
events:
  - { at: "Mon 08:00", up: 130 }
  - { at: "Mon 08:10", load: { guest: 130, cpu: 25%, network: 2 MB/s } }
  - { at: "Mon 09:25", load: { guest: 130, cpu: 1%, network: 0 kB/s } }
ends: Mon 10:15
expect:
  - { at_most: { notices: 1 } }
  - { at: "Mon 10:10", off: [host2] }
  - { warned: [goes_off], of: [host2] }
