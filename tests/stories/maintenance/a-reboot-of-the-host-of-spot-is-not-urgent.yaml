# host1 (3 votes) runs spot, and is rebooted without a drain. The service is back before the host has rejoined.
home: reference
settings: { here: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 10:00
events:
  - { at: "Sat 10:01", up: [host2, host3], for: 2h }
  - { at: "Sat 10:30:00", reboot: host1 }
  - { at: "Sat 10:30:01", service_down: 50s }
ends: Sat 10:45
expect:
  - { from: "Sat 10:25", at_most: { notices: 0 } }
