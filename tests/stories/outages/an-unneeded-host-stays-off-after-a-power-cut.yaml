# The power returns after the window has closed, and host2 stays off. Nothing needs it, so there is no alarm, neither
# that night nor while it boots for its next window.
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
  - { at: "Mon 22:50", cut: host1 }
  - { at: "Mon 22:50", cut: host2 }
  - { at: "Mon 22:50", spot_loses_power: 1290s }
  - { at: "Mon 23:10", mains_back: host1 }
  - { at: "Mon 23:10", mains_back: host2 }
ends: Tue 17:30
expect:
  - { from: "Mon 23:00", until: "Tue 16:30", off: [host2] }
  - { at: "Tue 17:15", running: { 103: host2 } }
  - { at_most: { notices: 0 } }
