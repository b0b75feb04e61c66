# spot is killed in the middle of `before_off`, and later in the middle of `after_on`. Each runs again.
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
    uncordon: { takes: 10m, within: 15m }
begins: Mon 17:20
events:
  - { at: "Mon 18:01", service_down: 2m }
  - { at: "Mon 21:01", service_down: 2m }
ends: Mon 21:20
expect:
  - { until: "Mon 18:06", running: { 130: host2 } }
  - { from: "Mon 18:00", until: "Mon 20:00", hooks: [drain-node, drain-node] }
  - { at: "Mon 18:12", off: [host2] }
  - { from: "Mon 20:00", hooks: [uncordon, uncordon] }
