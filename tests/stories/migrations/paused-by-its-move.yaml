# host2's window closes, and the wiki VM moves to host1. PVE cannot resume it there, so it is paused.
# The owner is notified, with the command that resumes it. The mail VM is not migrated either, and host2 stays on.
# At half past six he resumes the wiki, and a quarter of an hour later he moves the mail VM himself.
# host2 sleeps.
home: reference
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, memory_mib: 2048, tags: [home], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: mail, host: host2, memory_mib: 2048, tags: [home], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: home }, prefer: [host2, host1], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  migrations: { per_host: 1 }
begins: Mon 07:30
events:
  - { at: "Mon 17:55", paused_on_arrival: 201 }
  - { at: "Mon 18:30", start_guest: 201 }
  - { at: "Mon 18:45", migrate: { guest: 202, to: host1 } }
ends: Mon 22:30
expect:
  - { at: "Mon 18:15", told: [201] }
  - { from: "Mon 18:05", until: "Mon 18:30", on: [host2], running: { 202: host2 } }
  - { running: [202], at_most: { moves: 1 }, of: [201] }
  - { at: "Mon 21:45", off: [host2], running: { 201: host1, 202: host1 } }
