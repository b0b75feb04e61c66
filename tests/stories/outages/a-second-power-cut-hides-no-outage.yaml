# host1 is back for five minutes when the power fails again. Only its uptime shows that, so host2 gets its time to boot.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, starts_with_power: true, boot_seconds: 30 }]
settings: { here: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
events:
  - { at: "Mon 18:00", cut: host1 }
  - { at: "Mon 18:00", cut: host2 }
  - { at: "Mon 18:00", spot_loses_power: 3m }
  - { at: "Mon 18:01", mains_back: host1 }
  - { at: "Mon 18:01", mains_back: host2 }
  - { at: "Mon 18:06", boot_slow: { host: host2, by: 6m } }
  - { at: "Mon 18:07", cut: host1 }
  - { at: "Mon 18:07", cut: host2 }
  - { at: "Mon 18:07", spot_loses_power: 3m }
  - { at: "Mon 18:08", mains_back: host1 }
  - { at: "Mon 18:08", mains_back: host2 }
ends: Mon 18:40
expect:
  - { from: "Mon 18:00", at_most: { notices: 0 } }
  - { from: "Mon 18:20", running: [100, 101, 102, 103] }
