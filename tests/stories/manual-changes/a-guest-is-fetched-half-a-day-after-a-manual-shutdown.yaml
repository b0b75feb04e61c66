# host2 is shut down with a guest that should always run. Its next window is a week away, so spot wakes it once, after
# twelve hours. The guest that sleeps with host2 is not started for that.
home: reference
guests:
  - { vmid: 120, kind: vm, name: films, host: host2 }
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120] }, otherwise: shutdown }
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies: [{ name: monday, hosts: [host2], run: [{ from: "Mon 07:00", for: 5h }] }]
begins: Mon 07:00
events:
  - { at: "Mon 08:00", press: host2 }
ends: Mon 21:30
expect:
  - { from: "Mon 08:05", until: "Mon 19:55", off: [host2] }
  - { from: "Mon 08:05", stopped: [120] }
  - { at: "Mon 21:25", off: [host2], running: { 130: host1 } }
  - { warned: [guest_waits], of: [130] }
