# A host with a disk of Ceph sleeps only while `noout` is set. Its hook sets the flag, so the flag is judged
# after the hook.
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
    set-noout: { does: { noout: true } }
    unset-noout: { does: { noout: false } }
begins: Mon 17:20
ends: Mon 21:10
expect:
  - { at: "Mon 18:05", off: [host2] }
  - { from: "Mon 18:00", hooks: [set-noout, unset-noout] }
