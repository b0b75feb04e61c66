# host1 (3 votes) is drained and rebooted as the manual says; spot runs elsewhere.
# The cluster has no quorum for 80 seconds, which causes no alarm.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 09:30
events:
  - { at: "Sat 10:00", up: [host1, host2, host3], for: 2h }
  - { at: "Sat 10:05", drain: host1, yes: true }
  - { at: "Sat 10:30", reboot: host1 }
  - { at: "Sat 10:45", undrain: host1 }
ends: Sat 11:15
expect:
  - { from: "Sat 10:25", until: "Sat 11:15", at_most: { notices: 0 } }
