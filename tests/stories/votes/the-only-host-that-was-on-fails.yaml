# Two hosts of one vote each and a QDevice. host2 sleeps.
# The power of host1 fails. No host answers any more, and spot sees nothing of the cluster.
# anna requests host2. A magic packet is harmless, so it is sent.
# host2 comes up and is quorate with the QDevice.
home: pair
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1] }
  policies: []
begins: Mon 09:30
events:
  - { at: "Mon 10:00", cut: host1 }
  - { at: "Mon 10:20", up: host2, for: 2h, by: anna }
ends: Mon 12:00
expect:
  - { from: "Mon 10:35", on: [host2] }
