# Two VMs run side by side on host2 with more memory than it has. Ballooning and shared pages make that possible.
# They are shut down for its sleep.
# On Tuesday both run again: they fitted before, and PVE does not check the memory when it starts a VM.
home: reference
hosts:
  - { name: host2, memory_gib: 16 }
guests:
  - { vmid: 201, kind: vm, name: windows, host: host2, memory_mib: 12288, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: build, host: host2, memory_mib: 8192, tags: [office], disks: [{ storage: nas }] }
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
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 17:55", running: [201, 202] }
  - { at: "Mon 18:45", off: [host2] }
  - { at: "Tue 08:30", running: [201, 202] }
