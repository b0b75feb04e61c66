# The power fails again while host2 is being woken after the first cut. The service starts before PVE
# reports the uptimes that prove the second cut, and must not raise the alarm for host2 in between.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, starts_with_power: false }, { name: host3, starts_with_power: false }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:10", down: host2, yes: true }
  - { at: "Mon 16:56:13", boot_slow: { host: host1, by: 36s } }
  - { at: "Mon 16:56:13", boot_slow: { host: host2, by: 175s } }
  - { at: "Mon 16:56:13", cut: host1 }
  - { at: "Mon 16:56:13", cut: host2 }
  - { at: "Mon 16:56:13", cut: host3 }
  - { at: "Mon 16:56:13", spot_loses_power: 534s }
  - { at: "Mon 17:03:16", mains_back: host1 }
  - { at: "Mon 17:03:16", mains_back: host2 }
  - { at: "Mon 17:03:16", mains_back: host3 }
  - { at: "Mon 17:08", boot_slow: { host: host1, by: 36s } }
  - { at: "Mon 17:08", boot_slow: { host: host2, by: 175s } }
  - { at: "Mon 17:08", cut: host1 }
  - { at: "Mon 17:08", cut: host2 }
  - { at: "Mon 17:08", cut: host3 }
  - { at: "Mon 17:08", spot_loses_power: 982s }
  - { at: "Mon 17:22:31", mains_back: host1 }
  - { at: "Mon 17:22:31", mains_back: host2 }
  - { at: "Mon 17:22:31", mains_back: host3 }
ends: Mon 18:30
expect:
  - { from: "Mon 17:08", at_most: { notices: 0 } }
  - { at: "Mon 18:00", on: [host1, host2] }
