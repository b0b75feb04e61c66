# host3 is open for repair, and its next window is skipped. Neither that window nor the end of the
# booking ends the shutdown, so host3 is not woken when the quorum is lost.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host3], run: [{ from: "07:00", to: "08:30" }, { from: "10:00", to: "11:00" }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:50", down: host3, from: "Mon 10:00", for: 1h }
  - { at: "Mon 08:00", press: host3 }
  - { at: "Mon 10:20", cut: host2 }
ends: Mon 11:20
expect: [{ from: "Mon 08:10", off: [host3] }]
