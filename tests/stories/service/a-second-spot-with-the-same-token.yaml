# A second spot was started elsewhere, with the same token. At ten to six it starts a VM on host2.
# This spot sees a task of its own token that it did not request. It migrates nothing and powers nothing off.
# Half an hour after the last such task it continues, and host2 sleeps.
home: reference
guests:
  - { vmid: 103, kind: vm, name: notes, host: host2, state: stopped, memory_mib: 512, disks: [{ storage: nas }] }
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
  - { at: "Mon 17:50", token_starts_guest: 103 }
ends: Mon 21:30
expect:
  - { from: "Mon 17:50", until: "Mon 18:00", warned: [another_spot] }
  - { from: "Mon 17:50", until: "Mon 18:18", on: [host2], running: { 101: host2, 102: host2 } }
  - { at: "Mon 19:45", off: [host2], running: { 101: host1, 102: host1, 103: host1 } }
