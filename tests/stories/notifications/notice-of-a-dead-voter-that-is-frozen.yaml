# The power supply of the voter host3 dies, and host2 is woken for the quorum. The owner freezes host3 until the repair.
home: stock
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests: [{ vmid: 103, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 19:45
events:
  - { at: "Mon 20:00", cut: host3 }
  - { at: "Mon 20:40", freeze: host3 }
  - { at: "Mon 21:00", mains_back: host3 }
  - { at: "Mon 21:01", switch_on: host3 }
ends: Mon 21:15
expect:
  - { from: "Mon 20:05", on: [host2] }
  - { warned: [no_quorum] }
  - { warned: [host_lost], of: [host3] }
  - { at: "Mon 20:13", shown: [wake_failing], of: [host3] }
  - { from: "Mon 20:05", at_most: { notices: 0 } }
