# The host is told to stay off just before its backup. No warning came beforehand, so one comes afterwards.
home: stock
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: n, schedule: "12:00", storage: local, all: 1, lasts: 7m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: b, hosts: [host3], for_backups: { storage: local, before: 1m } }]
begins: Mon 11:00
events: [{ at: "Mon 11:51", down: host3, for: 3h, yes: true }]
ends: Mon 12:40
expect: [{ from: "Mon 12:00", warned: [backup_failed], of: [host3] }]
