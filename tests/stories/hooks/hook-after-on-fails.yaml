# A hook of `after_on` that fails is tried three times and reported. It keeps neither guests down nor its
# host on.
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
  - { at: "Mon 20:00", hook_fails: { hook: uncordon, output: "connection refused" } }
ends: Mon 23:15
expect:
  - { from: "Mon 20:00", until: "Mon 22:59", hooks: [uncordon, uncordon, uncordon] }
  - { at: "Mon 21:05", running: { 130: host2 } }
  - { at: "Mon 22:30", told: [host2] }
  - { at: "Mon 23:10", off: [host2] }
  - { at_most: { notices: 1 } }
