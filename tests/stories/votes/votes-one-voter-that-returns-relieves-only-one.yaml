# host4 and host5 have the votes during their windows. An hour before these close, anna wakes host2, which takes one of
# the votes. host3 is woken for the other only when it is time.
home: stock
hosts:
  - { name: host4, votes: 1, mac: "a8:a1:59:00:00:04" }
  - { name: host5, votes: 1, mac: "a8:a1:59:00:00:05" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 10 }
    host2: { tier: medium, watts: 30, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: medium, watts: 45, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
    host4: { tier: high, watts: 70, mac: "a8:a1:59:00:00:04", wake: { proven: true }, enforce: true }
    host5: { tier: high, watts: 120, mac: "a8:a1:59:00:00:05", wake: { proven: true }, enforce: true }
  guests: [{ match: { vmid: [103] }, otherwise: shutdown }]
  policies:
    - { name: evening, hosts: [host4, host5], run: [{ from: "17:00", to: "22:00" }] }
begins: Mon 19:30
events:
  - { at: "Mon 21:00", up: host2, for: 6h, by: anna }
ends: Mon 22:15
expect:
  - { at: "Mon 20:55", off: [host2] }
  - { from: "Mon 20:55", until: "Mon 21:50", off: [host3] }
  - { from: "Mon 22:10", on: [host2, host3], off: [host4, host5] }
  - { at_most: { seconds_without_quorum: 0 } }
