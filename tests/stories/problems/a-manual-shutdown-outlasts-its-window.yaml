# The owner shuts host2 down in its window, which is worth a remark. It is still off when the window closes, so no
# all-clear is sent.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 17:00
events:
  - { at: "Mon 17:20", press: host2 }
ends: Mon 18:30
expect:
  - { from: "Mon 17:30", off: [host2], at_most: { notices: 0 } }
