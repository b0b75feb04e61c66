# host2 is drained at six, and the HA manager moves the mail VM back twice, as its rules say.
# spot moves it away again each time, and host2 sleeps once the VM has stayed on host1.
home: reference
guests:
  - { vmid: 120, kind: vm, name: mail, host: host2, memory_mib: 1024, ha: started, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 101, 102] }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 18:03", relocate: { guest: 120, to: host2 } }
  - { at: "Mon 18:10", relocate: { guest: 120, to: host2 } }
ends: Mon 23:30
expect:
  - { running: [120], at_most: { moves: 3 }, of: [120] }
  - { at: "Mon 20:00", off: [host2] }
  - { at: "Mon 22:45", off: [host2], running: { 120: host1 } }
