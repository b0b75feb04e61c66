timezone: Europe/Berlin
hosts:
  # The tier says what a host costs to run: low stays on; medium and high may sleep, high first.
  host1: { tier: low, watts: 8 }                                 # always on, with three votes in corosync.conf
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 35 }   # on in the evenings
  host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 85 }     # on after `spot up host3`
guests:
  # With ZFS replication, this VM migrates to host1 while host2 is off. Without, it is shut down.
  - { match: { name: minecraft }, prefer: [host2, host1], otherwise: shutdown, in_use: wait }
  # The others stop with their host once they are idle, and start with it.
  - { match: { any: true }, otherwise: shutdown, in_use: wait }
policies:
  - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
  - { name: backups, hosts: [host2, host3], for_backups: { storage: local } }   # both wake for backups
