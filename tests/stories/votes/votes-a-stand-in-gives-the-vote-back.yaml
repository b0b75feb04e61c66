# The owner wakes host3 for 100 minutes, so that he can reboot host2 without losing the quorum. host3 stands in during
# the reboot. Then host2 gets its vote back, and Jellyfin keeps running.
home: stock
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
begins: Sat 04:00
events:
  - { at: "Sat 09:00", up: host3, for: 100m, because: updates }
  - { at: "Sat 09:10", reboot: host2 }
ends: Sat 12:00
expect:
  - { from: "Sat 09:20", until: "Sat 12:00", on: [host2], running: [103] }
  - { at: "Sat 11:30", off: [host3] }
