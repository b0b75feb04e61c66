# Three VMs have suspended themselves when the window of host2 closes. Two are resumed, and then shut down and hibernated
# as their rules say; the third migrates as it is. `spot up --guest` resumes it there.
home: reference
guests:
  - { vmid: 130, kind: vm, name: games, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: desk, host: host2, disks: [{ storage: nas }] }
  - { vmid: 132, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [131] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 5h }] }]
begins: Mon 08:30
events:
  - { at: "Mon 12:00", suspend_guest: 130 }
  - { at: "Mon 12:00", suspend_guest: 131 }
  - { at: "Mon 12:00", suspend_guest: 132 }
  - { at: "Mon 13:30", up: 132 }
ends: Mon 13:45
expect:
  - { from: "Mon 12:01", until: "Mon 12:59", stopped: [130, 131, 132] }
  - { from: "Mon 13:15", off: [host2], stopped: [130], saved: [131] }
  - { at: "Mon 13:35", running: { 132: host1 } }
