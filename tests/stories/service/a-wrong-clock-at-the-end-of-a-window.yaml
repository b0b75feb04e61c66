# spot is down from 17:00 to 21:00 on Monday; on Tuesday its clock is wrong for the same time.
# On Monday the window closed as planned, so host2 goes off at once. After the wrong clock the
# office VM ends half an hour after spot is back.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:00", service_down: 4h }
  - { at: "Tue 17:00", clock_step: 3h }
  - { at: "Tue 21:00", clock_step: 0s }
ends: Wed 07:00
expect:
  - { at: "Mon 21:25", off: [host2] }
  - { at: "Tue 21:25", running: [130] }
  - { at: "Tue 22:15", off: [host2] }
