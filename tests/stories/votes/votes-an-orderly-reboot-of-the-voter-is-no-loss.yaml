# The owner reboots the voter host2 through PVE. The quorum is gone for a minute, and host3 is woken.
# He is told of both, but not that host2 stopped responding.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 10:00
events:
  - { at: "Sat 10:30", reboot: host2 }
ends: Sat 11:45
expect:
  - { warned: [no_quorum] }
  - { warned: [rescue], of: [host2, host3] }
  - { from: "Sat 11:30", on: [host2], off: [host3], running: { 103: host2 } }
