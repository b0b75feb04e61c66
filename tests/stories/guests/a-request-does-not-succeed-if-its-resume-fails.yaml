# The host lists a VM as running although its resume has failed. The request must not report a success.
# This is a race.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: { hibernate: { else: shutdown } } }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 17:30
events:
  - { at: "Tue 12:00", resume_fails: 130 }
  - { at: "Tue 13:00", up: 130, for: 2h }
ends: Tue 13:30
expect:
  - { at: "Tue 13:15", warned: [guest_left_paused], of: [130] }
