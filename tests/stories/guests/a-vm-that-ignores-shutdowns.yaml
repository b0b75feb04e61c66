# Three VMs run only on host2; the Windows VM ignores a shutdown.
# So host2 cannot sleep in the evening.
# The others are not shut down for nothing every evening.
# The owner is notified of the VM that ignores it.
home: reference
guests:
  - { vmid: 120, kind: vm, name: mail, host: host2, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 130, kind: vm, name: windows, host: host2, memory_mib: 8192, tags: [office], disks: [{ storage: nas }], deaf: true }
  - { vmid: 140, kind: vm, name: wiki, host: host2, tags: [office], disks: [{ storage: nas }] }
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
events: []
ends: Wed 21:30
expect:
  # One or two attempts an evening are acceptable, one an hour is not.
  - { at_most: { shutdowns: 6 }, of: [130] }
  - { from: "Mon 21:00", running: [120, 140] }
  - { at: "Tue 07:00", shown: [guest_stays], of: [host2] }
  - { warned: [stays_on], of: [host2] }
