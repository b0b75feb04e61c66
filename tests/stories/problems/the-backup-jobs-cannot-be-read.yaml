# A power cut is reported without a word about the backup jobs. Later only the jobs cannot be read, and the owner is
# warned that host2 may miss them.
home: reference
hosts: [{ name: host1, starts_with_power: true }, { name: host2, state: off }]
backups: [{ id: night, schedule: "3:00", storage: nas, all: 1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }]
begins: Mon 09:00
events:
  - { at: "Mon 09:20", cut: host1 }
  - { at: "Mon 10:00", mains_back: host1 }
  - { at: "Mon 10:30", answers: { host: host1, path: /cluster/backup, times: 1000, how: { status: 500 } } }
ends: Mon 11:15
expect:
  - { until: "Mon 10:00", warned: [unseen] }
  - { until: "Mon 10:30", at_most: { notices: 0 }, of: [host2] }
  - { from: "Mon 10:30", warned: [backups_unseen], of: [host2] }
