# After a power cut spot starts before the hosts, and cannot read the backup jobs at first. host2 stays dead. The failed
# read is not sent along with that warning, so no all-clear about host2 follows.
home: reference
backups: [{ id: nightly, schedule: "02:00", storage: nas, all: 1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }]
begins: Mon 12:00
events:
  - { at: "Mon 13:00", cut: host1 }
  - { at: "Mon 13:00", cut: host2 }
  - { at: "Mon 13:00", spot_loses_power: 123s }
  - { at: "Mon 13:01", mains_back: host1 }
ends: Mon 13:40
expect:
  - { warned: [host_lost], of: [host2] }
  - { not_over: [host2] }
