# PVE itself resumes the VM when its host boots, and the saved state is damaged.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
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
  - { at: "Tue 13:00", up: host2, for: 2h }
ends: Tue 14:00
expect:
  - { at: "Tue 13:15", warned: [guest_left_paused], of: [130] }
