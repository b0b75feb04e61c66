# The owner has accepted that host2 gets lost, so that sends no alarm. He is still warned when it does not come back.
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
  accept: [{ problem: host_lost, of: host2 }]
begins: Mon 16:00
events:
  - { at: "Mon 19:00", crash: host2 }
ends: Mon 19:20
expect:
  - { from: "Mon 19:00", until: "Mon 19:15", warned: [wake_failing], of: [host2] }
