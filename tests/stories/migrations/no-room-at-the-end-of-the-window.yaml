# host2 is on for the office until six, and its VMs prefer it. On Monday they would fill host1: host2 stays on after its
# window until one of them is shut down at nine. The other one then fits, and host2 sleeps.
home: reference
guests:
  - { vmid: 130, kind: vm, name: mail, host: host2, memory_mib: 8192, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: files, host: host2, memory_mib: 6144, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: office }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 09:00
events:
  - { at: "Mon 21:00", stop_guest: 130 }
ends: Tue 00:00
expect:
  - { from: "Mon 09:00", until: "Mon 20:59", running: { 130: host2, 131: host2 } }
  - { from: "Mon 21:00", until: "Mon 21:35", running: { 131: host2 } }
  - { from: "Mon 22:30", off: [host2], running: { 131: host1 }, stopped: [130] }
  - { at_most: { moves: 1, notices: 1 } }
