# anna drains host2 to change a fan, and the models VM is shut down there.
# Before she begins she backs the VM up. PVE starts it for that, paused, and stops it again.
# spot counts neither that start as use of the VM nor its end as a manual stop.
# The VM runs again after `spot undrain host2`.
home: reference
guests:
  - { vmid: 104, kind: vm, name: models, host: host2, memory_mib: 2048, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", drain: host2, by: anna }
  - { at: "Mon 10:30", backup: { host: host2, guests: [104], for: 5m } }
  - { at: "Mon 11:00", release: host2, by: anna }
ends: Mon 20:00
expect:
  - { at: "Mon 10:20", stopped: [104] }
  - { from: "Mon 08:15", until: "Mon 17:55", on: [host2] }
  - { from: "Mon 11:15", until: "Mon 17:55", running: [104] }
  - { at: "Mon 18:45", off: [host2] }
