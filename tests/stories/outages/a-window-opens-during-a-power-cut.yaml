# host2 sleeps through a power cut, in which its window opens. The remark that all is back waits for its wake.
home: reference
hosts: [{ name: host2, state: off, boot_seconds: 240 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 16:45", cut: host1 }
  - { at: "Mon 16:45", spot_loses_power: 32m }
  - { at: "Mon 17:15", mains_back: host1 }
ends: Mon 17:45
expect:
  - { at: "Mon 17:25", on: [host2] }
  - { from: "Mon 16:00", until: "Mon 17:45", at_most: { notices: 0 } }
