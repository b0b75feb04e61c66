# In a dry run, hooks run only for a command that was confirmed.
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
  mode: dry-run
  hooks:
    drain-node: { takes: 3m, within: 5m }
    uncordon: { takes: 10s }
begins: Mon 17:20
events:
  - { at: "Mon 18:30", down: host2, yes: true }
  - { at: "Mon 19:00", up: host2, for: 1h, yes: true }
ends: Mon 19:10
expect:
  - { until: "Mon 18:29", on: [host2], hooks: [] }
  - { at: "Mon 18:40", off: [host2] }
  - { from: "Mon 18:30", hooks: [drain-node, uncordon] }
