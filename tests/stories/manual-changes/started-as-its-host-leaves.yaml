# host2's window closes, and the build VM is shut down, which takes a while.
# Meanwhile the owner starts the work VM there: he needs it.
# It was started manually, so it keeps running. host2 stays on, and the build VM runs again.
# At nine he shuts the work VM down. host2 sleeps, and on Tuesday only the build VM is started.
# This is a race.
home: reference
guests:
  - { vmid: 201, kind: vm, name: work, host: host2, state: stopped, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: build, host: host2, tags: [office], shutdown_seconds: 150, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 18:01", start_guest: 201 }
  - { at: "Mon 21:00", stop_guest: 201 }
ends: Tue 09:30
expect:
  - { from: "Mon 18:02", until: "Mon 20:59", running: [201], on: [host2] }
  - { at: "Mon 18:45", running: [202] }
  - { from: "Mon 22:45", until: "Tue 07:45", off: [host2] }
  - { at: "Tue 08:20", running: [202], stopped: [201] }
