# While the safety check refuses the sleep, for a guest that the token cannot see, `before_off` does not run.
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
  - { at: "Mon 17:50", hide: 130 }
  - { at: "Mon 18:30", show: 130 }
ends: Mon 18:45
expect:
  - { from: "Mon 17:30", until: "Mon 18:29", on: [host2], hooks: [] }
  - { from: "Mon 18:30", hooks: [drain-node] }
  - { at: "Mon 18:40", off: [host2] }
