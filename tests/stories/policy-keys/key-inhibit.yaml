# A VM on host2 and one on host3 have the tag `spot-stay`, and a task runs on each host all night.
# Either keeps a host on. The owner has disabled both for host3 (`inhibit`).
# Both windows close at six. host3 sleeps, and host2 stays on until the task has ended and the tag is gone.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office, spot-stay], disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: render, host: host3, tags: [gpu, spot-stay], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, inhibit: { tasks: false, stay_tag: false } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:00", task: { host: host2, kind: imgcopy, for: 8h } }
  - { at: "Mon 17:00", task: { host: host3, kind: imgcopy, for: 8h } }
ends: Tue 07:30
expect:
  - { at: "Mon 18:45", off: [host3] }
  - { from: "Mon 18:00", on: [host2], running: [130] }
  - { at: "Mon 19:00", shown: [spot_stay, task_running], of: [host2] }
