# A faulty script reboots host2 every five minutes. The fifth reboot causes a warning, which is over after a quiet hour.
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
  - { at: "Mon 10:00", reboot: host2 }
  - { at: "Mon 10:05", reboot: host2 }
  - { at: "Mon 10:10", reboot: host2 }
  - { at: "Mon 10:15", reboot: host2 }
  - { at: "Mon 10:20", reboot: host2 }
  - { at: "Mon 10:25", reboot: host2 }
  - { at: "Mon 10:30", reboot: host2 }
ends: Mon 12:00
expect:
  - { from: "Mon 10:00", until: "Mon 10:20", at_most: { notices: 0 } }
  - { from: "Mon 10:20", until: "Mon 10:30", warned: [reboot_loop], of: [host2] }
  - { until: "Mon 11:30", not_over: [host2] }
  - { from: "Mon 11:30", over: [host2] }
