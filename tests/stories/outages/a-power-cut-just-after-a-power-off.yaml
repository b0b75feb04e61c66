# The power fails seconds after host2 has accepted its power-off, and host2 starts again with the power. spot sees it
# before PVE reports that boot. It has neither ignored the power-off, nor taken the whole evening to start its guests,
# which would keep it on for the backup.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off, starts_with_power: true, boot_seconds: 100 }
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m }]
settings: { here: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 16:00
events:
  - { at: "Mon 23:00:12", cut: host1 }
  - { at: "Mon 23:00:12", cut: host2 }
  - { at: "Mon 23:00:12", spot_loses_power: 1599s }
  - { at: "Mon 23:25", mains_back: host1 }
  - { at: "Mon 23:25", mains_back: host2 }
ends: Tue 02:00
expect:
  - { from: "Mon 23:00", at_most: { notices: 0 } }
  - { from: "Tue 00:30", off: [host2] }
