# spot runs outside. After a power cut host1 stays dead, and the others sleep. No host can confirm its loss.
home: stock
hosts: [{ name: host1, votes: 3, starts_with_power: true }, { name: host2, state: off }, { name: host3, state: off }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:30
events:
  - { at: "Mon 10:00", no_boot: host1 }
  - { at: "Mon 10:00", cut: host1 }
  - { at: "Mon 10:00", spot_loses_power: 6m }
  - { at: "Mon 10:05", mains_back: host1 }
ends: Mon 11:30
expect:
  - { until: "Mon 10:15", at_most: { notices: 0 } }
  - { from: "Mon 10:15", until: "Mon 10:30", warned: [host_lost], of: [host1] }
  - { at_most: { notices: 1 } }
