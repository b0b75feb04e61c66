# An update begins on host2 just as its guest was shut down for the night, and now and then a look has a gap. After 20 minutes of waiting the guest runs again all the same.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, shutdown_seconds: 170, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 13:00
ends: Mon 19:00
events:
  - { at: "Mon 18:02:45", task: { host: host2, kind: aptupdate, for: 2h } }
  - { at: "Mon 18:10", answers: { host: host1, path: /cluster/tasks, times: 1, how: { status: 596 } } }
  - { at: "Mon 18:22", answers: { host: host1, path: /cluster/tasks, times: 1, how: { status: 596 } } }
  - { at: "Mon 18:34", answers: { host: host1, path: /cluster/tasks, times: 1, how: { status: 596 } } }
  - { at: "Mon 18:46", answers: { host: host1, path: /cluster/tasks, times: 1, how: { status: 596 } } }
expect:
  - { at: "Mon 18:08", stopped: [130], on: [host2] }
  - { at: "Mon 18:30", running: [130] }
