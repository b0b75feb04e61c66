# host3 has the second vote and its owner shuts it down in PVE: host2 is woken at once.
home: equals
guests: [{ vmid: 101, host: host1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: long, hosts: [host3], run: [{ from: "0 7 * * *", for: 16h }] }]
begins: Mon 07:30
events: [{ at: "Mon 15:00", press: host3 }]
ends: Mon 18:00
expect:
  - { at: "Mon 14:55", off: [host2], on: [host3] }
  - { from: "Mon 15:03", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 120 } }
  - { from: "Mon 14:55", at_most: { notices: 0 }, of: [host3] }
  - { warned: [no_quorum] }
  - { warned: [rescue], of: [host2] }
