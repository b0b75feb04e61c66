# The HA manager runs the mail VM on host2. When the window closes it does not see host1 online for twenty minutes.
# It would accept a request to move the VM there, and drop it without an error.
# So spot waits for it. When it sees host1 again the VM moves, and host2 sleeps.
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
    - { match: { vmid: [120] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:59", ha_blind: { host: host1, for: 20m } }
ends: Mon 20:30
expect:
  - { running: [120] }
  - { from: "Mon 17:55", until: "Mon 18:18", running: { 120: host2 }, at_most: { moves: 0 }, of: [120] }
  - { at: "Mon 19:30", off: [host2], running: { 120: host1 } }
