# host2's window closes, and the office VM is shut down. At that moment a person starts a long task on host2.
# host2 stays on for it, so the VM runs again.
# The task ends at ten to seven. The VM is shut down once more, and host2 sleeps.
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
  - { at: "Mon 18:00:24", task: { host: host2, kind: imgcopy, for: 50m } }
ends: Tue 09:30
expect:
  - { at: "Mon 18:40", on: [host2], running: [130] }
  - { from: "Mon 20:30", until: "Tue 07:45", off: [host2] }
  - { from: "Mon 18:00", until: "Tue 07:00", at_most: { shutdowns: 3 }, of: [130] }
  - { at: "Tue 08:20", running: [130] }
