# The hook succeeds, but Ceph's flag is still not set. After twenty minutes the sleep is given up and
# `after_on` runs; the guest never stops.
home: pair
guests:
  - { vmid: 130, kind: vm, name: worker, host: host2, disks: [{ storage: nas }] }
hosts:
  - { name: host2, ceph: ["0"] }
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
      before_off: set-noout
      after_on: unset-noout
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "0 17 * * *", to: "0 18 * * *" }, { from: "0 21 * * *", for: 2h }] }
settings:
  hooks:
    set-noout: { takes: 5s }
    unset-noout: { takes: 5s }
begins: Mon 17:20
ends: Mon 18:24
expect:
  - { on: [host2], running: { 130: host2 } }
  - { at: "Mon 18:05", told: [host2] }
  - { from: "Mon 18:00", hooks: [set-noout, unset-noout] }
