# A rule finds its guest by a tag, and a phone sends a wake-up packet for that guest. It was never seen
# running, its host is off, and spot has been restarted: the tag is still known.
home: single
guests:
  - { vmid: 102, kind: vm, name: games, host: host1, state: stopped, tags: [games], disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { tag: games }, knock: true, otherwise: shutdown }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:30", service_down: 5m }
  - { at: "Mon 23:00", knock: 102 }
ends: Mon 23:20
expect:
  - { at: "Mon 22:55", off: [host1] }
  - { at: "Mon 23:05", running: [102], stopped: [100, 101] }
