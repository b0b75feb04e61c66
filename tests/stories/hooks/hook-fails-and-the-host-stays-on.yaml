# A hook of `before_off` fails. No guest is touched, `after_on` undoes what it may have done, and the owner
# is told once. It is tried again after growing pauses, and at once on a command.
home: pair
guests:
  - { vmid: 130, kind: vm, name: worker, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2:
      tier: medium
      mac: "a8:a1:59:00:00:02"
      wake: { proven: true }
      enforce: true
      before_off: drain-node
      after_on: uncordon
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "0 17 * * *", to: "0 18 * * *" }, { from: "0 21 * * *", for: 2h }] }
settings:
  hooks:
    drain-node: { takes: 3m, within: 5m }
    uncordon: { takes: 10s }
begins: Mon 17:20
events:
  - { at: "Mon 17:30", hook_fails: { hook: drain-node, output: "cannot evict pod db-0" } }
  - { at: "Mon 18:26", hook_works: drain-node }
  - { at: "Mon 18:28", down: host2 }
ends: Mon 18:45
expect:
  - { until: "Mon 18:30", on: [host2], running: { 130: host2 } }
  - { from: "Mon 18:00", until: "Mon 18:15", hooks: [drain-node, uncordon, drain-node, uncordon] }
  - { at: "Mon 18:05", told: [host2] }
  - { until: "Mon 18:27", at_most: { notices: 1 } }
  - { at: "Mon 18:36", off: [host2] }
