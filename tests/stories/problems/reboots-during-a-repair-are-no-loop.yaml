# The owner tries firmware settings on host2, first while it is drained and then while it is frozen.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:45", drain: host2, yes: true }
  - { at: "Mon 10:00", reboot: host2 }
  - { at: "Mon 10:05", reboot: host2 }
  - { at: "Mon 10:10", reboot: host2 }
  - { at: "Mon 10:15", reboot: host2 }
  - { at: "Mon 10:20", reboot: host2 }
  - { at: "Mon 10:25", reboot: host2 }
  - { at: "Mon 10:35", undrain: host2 }
  - { at: "Mon 10:55", freeze: host2 }
  - { at: "Mon 11:00", reboot: host2 }
  - { at: "Mon 11:05", reboot: host2 }
  - { at: "Mon 11:10", reboot: host2 }
  - { at: "Mon 11:15", reboot: host2 }
  - { at: "Mon 11:20", reboot: host2 }
  - { at: "Mon 11:25", reboot: host2 }
  - { at: "Mon 11:35", unfreeze: host2 }
ends: Mon 12:00
expect:
  - { from: "Mon 09:45", at_most: { notices: 0 } }
