# A lease arrives while `before_off` runs. The hook may finish, `after_on` follows, and the guest never
# stops. At the end of the lease `before_off` runs anew.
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
  - { at: "Mon 18:01", up: host2, for: 1h, by: anna }
ends: Mon 19:15
expect:
  - { until: "Mon 19:03", running: { 130: host2 } }
  - { from: "Mon 18:00", until: "Mon 18:03", hooks: [drain-node] }
  - { from: "Mon 18:03", until: "Mon 19:00", hooks: [uncordon] }
  - { from: "Mon 19:00", hooks: [drain-node] }
  - { at: "Mon 19:10", off: [host2] }
