# spot.yaml says that the host is standalone, and /cluster/status agrees. But it is a member of a cluster
# whose corosync has never started. No guest is stopped, the host stays on, and its owner is told.
home: single
unseen_nodes: [host2, host3]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:30", down: host1, yes: true }
ends: Mon 23:00
expect:
  - { on: [host1], running: [100, 101], at_most: { shutdowns: 0 } }
  - { at: "Mon 22:05", told: [host1] }
