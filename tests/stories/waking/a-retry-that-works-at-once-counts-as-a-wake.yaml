# The packets of the first wake are lost, and host2 starts with the first ones of the retry. So it sleeps as usual.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "19:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 16:30", lose_packets: { host: host2, packets: 1000 } }
  - { at: "Mon 17:07", lose_packets: { host: host2, packets: 0 } }
ends: Mon 20:00
expect:
  - { from: "Mon 17:00", until: "Mon 17:07", warned: [wake_failing], of: [host2] }
  - { at: "Mon 17:15", on: [host2] }
  - { from: "Mon 19:20", off: [host2] }
