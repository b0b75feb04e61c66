# The power fails in the last seconds of a migration, and only host1 comes back. The VM has arrived there, and starts
# once the owner has removed its lock. The task that died with host2 does not hold it back.
home: reference
guests:
  - { vmid: 130, kind: vm, name: game, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "08:00", to: "12:00" }] }
begins: Mon 07:30
events:
  - { at: "Mon 12:00:14", cut: host1 }
  - { at: "Mon 12:00:14", cut: host2 }
  - { at: "Mon 12:06", mains_back: host1 }
  - { at: "Mon 12:45", unlock_guest: 130 }
ends: Mon 13:00
expect:
  - { from: "Mon 12:15", until: "Mon 12:44", stopped: [130] }
  - { from: "Mon 12:48", off: [host2], running: { 130: host1 } }
