# host1 sleeps. Its cluster network is broken when its owner switches it on: it runs outside the cluster, and still
# reaches the server of the QDevice (lms), which may vote for it alone.
# Nothing needs host2 any more, but without it host3 would lose its quorum. So host2 stays on.
home: equals
qdevice: { algorithm: lms, votes: 2, server: 10.0.0.9 }
hosts:
  - { name: host1, state: on, always_on: false, mac: "a8:a1:59:00:00:01" }
  - { name: host3, always_on: true }
guests:
  - { vmid: 100, host: host3 }
  - { vmid: 101, host: host3 }
settings: { here: host3 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: high, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: low }
  guests:
    - { match: { any: true }, prefer: [host3] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 6h }] }
begins: Mon 05:30
events:
  - { at: "Mon 10:20", partition: [[host2, host3], [host1]] }
  - { at: "Mon 10:30", press: host1 }
ends: Mon 20:00
expect:
  - { from: "Mon 10:00", on: [host2, host3] }
