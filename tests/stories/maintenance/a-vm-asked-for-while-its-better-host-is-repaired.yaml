# host3 is drained for a repair, so the render VM has moved to host2, whose window closes at eleven.
# Anna needs the VM until one: it stays on host2, the next host that its rule prefers.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 160, kind: vm, name: render, host: host3, tags: [games], memory_mib: 8192, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: games }, prefer: [host3, host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "0 17 * * *", for: 6h }] }
begins: Mon 18:00
events:
  - { at: "Mon 18:30", drain: host3, by: owner, yes: true }
  - { at: "Mon 19:00", up: 160, for: 6h, by: anna }
ends: Tue 03:00
expect:
  - { from: "Mon 18:45", until: "Tue 00:58", running: { 160: host2 } }
