# host1 (3 votes) is drained and rebooted, but hangs in its firmware. The alarm comes after its boot_within.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, boot_within: 10m }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 09:50
events:
  - { at: "Sat 10:00", up: [host1, host2, host3], for: 2h }
  - { at: "Sat 10:05", drain: host1, yes: true }
  - { at: "Sat 10:29", no_boot: host1 }
  - { at: "Sat 10:30", reboot: host1 }
ends: Sat 10:46
expect:
  - { from: "Sat 10:25", until: "Sat 10:39", at_most: { notices: 0 } }
  - { from: "Sat 10:39", warned: [no_quorum] }
