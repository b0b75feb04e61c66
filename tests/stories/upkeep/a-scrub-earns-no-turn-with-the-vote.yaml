# With equal votes, host3 is on for five hours for its scrub. host2 keeps the vote, and no guest moves to host3.
# PVE starts guest 302 at boot. It gets the guest that it needs, and both are shut down afterwards.
home: stock
hosts: [{ name: host3, state: on, pools: [{ name: tank, scan_takes: 5h }] }]
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 300, kind: vm, host: host3, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 301, kind: vm, host: host3 }
  - { vmid: 302, kind: vm, host: host3, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true, upkeep: true }
  guests:
    - { match: { vmid: [103] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [300] }, prefer: [host3, host1] }
    - { match: { vmid: [301] }, prefer: [host3], otherwise: shutdown }
    - { match: { vmid: [302] }, prefer: [host3], otherwise: shutdown, needs: [301] }
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "0 8 * * Sat", for: 14h }] }]
begins: Sat 21:30
ends: Sun 06:00
expect:
  - { at: "Sun 00:00", off: [host3] }
  - { from: "Sun 00:00", until: "Sun 06:00", on: [host2], running: { 300: host1 } }
  - { from: "Sun 00:24", until: "Sun 05:20", on: [host3], running: [301, 302] }
  - { at: "Sun 05:50", off: [host3], stopped: [301, 302] }
