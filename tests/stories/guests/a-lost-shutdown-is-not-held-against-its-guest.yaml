# A shutdown's task dies, and its host loses the list of tasks. Nothing shows that the VM ignored it, so it is asked again
# the same evening.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:50", task_vanishes: { kind: qmshutdown, guest: 130 } }
  - { at: "Mon 18:00:01", forget_tasks: host2 }
ends: Mon 18:30
expect:
  - { at: "Mon 18:20", off: [host2] }
