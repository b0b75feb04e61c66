# The saved state of the VM is damaged. PVE ends its start with OK, and leaves it in prelaunch. spot warns, and leaves
# the VM alone even after the window, until its owner has stopped it. It then boots in the next window.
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
  - { at: "Wed 00:30", stop_guest: 130 }
ends: Wed 17:30
expect:
  - { at: "Tue 17:10", warned: [guest_left_paused], of: [130] }
  - { from: "Tue 17:10", until: "Wed 00:29", on: [host2], not_over: [130], at_most: { notices: 0 } }
  - { at: "Wed 00:25", shown: [guest_left_paused], of: [130] }
  - { at: "Wed 17:25", running: { 130: host2 }, over: [130] }
