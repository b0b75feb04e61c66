# Neither upkeep nor a policy has host2 on for the nightly job, but a lease does. The warning comes only for the first run after the lease.
# A second lease does not fix the policy, so it neither ends nor repeats that warning.
home: reference
guests: [{ vmid: 201, kind: vm, name: files, host: host2 }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
begins: Mon 18:00
events:
  - { at: "Mon 18:10", up: host2, for: 14h, by: anna }
  - { at: "Tue 18:00", up: host2, for: 14h, by: anna }
ends: Wed 06:00
expect:
  - { from: "Mon 18:10", until: "Tue 03:30", at_most: { notices: 0 }, backed_up: [201] }
  - { from: "Tue 03:30", until: "Tue 08:00", warned: [backup_missed], of: [host2] }
  - { from: "Tue 08:00", at_most: { notices: 0 }, not_over: [host2] }
