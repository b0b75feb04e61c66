# The hooks of `before_off` run in their order, and no guest is touched until the last has ended. Those of
# `after_on` run when the host is ready, also at the first look.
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
      before_off: [drain-node, notify]
      after_on: uncordon
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "0 17 * * *", to: "0 18 * * *" }, { from: "0 21 * * *", for: 2h }] }
settings:
  hooks:
    drain-node: { takes: 3m, within: 5m }
    notify: { takes: 90s }
    uncordon: { takes: 10s }
begins: Mon 17:20
ends: Mon 21:10
expect:
  - { until: "Mon 17:59", hooks: [uncordon] }
  - { from: "Mon 18:00", until: "Mon 18:04", running: { 130: host2 }, hooks: [drain-node, notify] }
  - { from: "Mon 18:08", until: "Mon 20:50", off: [host2], hooks: [] }
  - { from: "Mon 20:50", hooks: [uncordon] }
  - { at: "Mon 21:05", running: { 130: host2 } }
  - { at_most: { notices: 0 } }
