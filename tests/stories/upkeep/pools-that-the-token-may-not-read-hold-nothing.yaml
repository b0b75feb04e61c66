# The API token may not read the pools of host2, which sleeps as usual.
home: reference
hosts: [{ name: host2, pools: [{ name: tank, scan_takes: 5h }] }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Sat", for: 14h }] }
begins: Sat 21:30
events:
  - { at: "Sat 21:30", answers: { path: /nodes/host2/disks/zfs, times: 1000, how: { status: 403 } } }
ends: Sat 22:15
expect:
  - { at: "Sat 22:10", off: [host2] }
