# A host in no cluster has no votes to keep. It goes off with its window, nothing is reported during the
# night, and in the morning the guests that ran run again. The one that its owner stopped stays off.
home: single
guests:
  - { vmid: 102, kind: ct, name: test, host: host1, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { vmid: [101] }, otherwise: { hibernate: { else: shutdown } } }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 20:00
events:
  - { at: "Mon 20:30", stop_guest: 102 }
ends: Tue 07:30
expect:
  - { from: "Mon 20:00", until: "Mon 22:00", on: [host1], running: [100, 101] }
  - { from: "Mon 22:10", until: "Tue 06:45", off: [host1], saved: [101] }
  - { at: "Tue 07:05", running: [100, 101], stopped: [102] }
  - { from: "Mon 22:00", at_most: { notices: 0, shutdowns: 2, starts: 2 } }
