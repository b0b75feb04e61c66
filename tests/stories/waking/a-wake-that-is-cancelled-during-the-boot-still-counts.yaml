# The second attempt wakes host3, but the backup ends while it boots, which cancels the wake. The host was seen to wake
# all the same, so it sleeps again.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: local, before: 30s } }]
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "02:30", storage: local, all: 1, lasts: 7m }]
begins: Mon 02:00
events: [{ at: "Mon 02:01", lose_packets: { host: host3, packets: 26 } }]
ends: Mon 05:00
expect: [{ at: "Mon 02:42", on: [host3] }, { at: "Mon 05:00", off: [host3] }]
