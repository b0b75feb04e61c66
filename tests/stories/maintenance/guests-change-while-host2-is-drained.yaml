# At six the guests of host2 are to leave. In the same minute the owner moves one himself and deletes another.
# Neither prevents the drain: the others leave, and host2 sleeps.
# On Tuesday, also in that minute, he starts a VM on host2 that was off until then.
# It is not stopped.
home: reference
guests:
  - { vmid: 103, kind: ct, name: cache, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 150, kind: vm, name: late, host: host2, memory_mib: 1024, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 18:00:10", move_guest: { guest: 103, to: host1 } }
  - { at: "Mon 18:00:30", delete_guest: 102 }
  - { at: "Tue 18:00:30", start_guest: 150 }
ends: Tue 20:30
expect:
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 103: host1 } }
  # VM 150 may keep host2 on or move to host1.
  - { from: "Tue 18:02", running: [150] }
