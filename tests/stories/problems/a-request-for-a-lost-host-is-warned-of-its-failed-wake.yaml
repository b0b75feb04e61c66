# The alarm about a frozen host stands for the failed wakes of its window. Later somebody asks for the host, and is warned
# that this wake fails too.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 19:00", crash: host2 }
  - { at: "Mon 19:45", up: host2, for: 1h }
ends: Mon 20:10
expect:
  - { until: "Mon 19:45", at_most: { notices: 1 } }
  - { from: "Mon 19:45", until: "Mon 19:58", warned: [wake_failing], of: [host2] }
