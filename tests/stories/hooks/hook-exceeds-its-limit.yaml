# A hook that does not end within its limit has failed, and its host stays on.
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
    drain-node: { takes: 1h, within: 5m }
    uncordon: { takes: 10s }
begins: Mon 17:20
ends: Mon 18:20
expect:
  - { on: [host2], running: { 130: host2 } }
  - { from: "Mon 18:00", until: "Mon 18:06", hooks: [drain-node, uncordon] }
  - { at: "Mon 18:06", told: [host2] }
