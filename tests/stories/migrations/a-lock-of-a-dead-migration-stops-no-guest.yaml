# A migration on host1 has died and left its lock, so that guest may still be on its way to host2. That is known before
# the guest of host2 is shut down for the night. Once the lock is gone, host2 sleeps.
home: reference
hosts:
  - { name: host2, state: on }
guests:
  - { vmid: 141, kind: vm, name: studio, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [141] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 17:30
events:
  - { at: "Mon 17:50", lock_guest: { guest: 100, lock: migrate } }
  - { at: "Mon 19:00", unlock_guest: 100 }
ends: Mon 19:30
expect:
  - { from: "Mon 17:30", until: "Mon 18:59", on: [host2], running: [141] }
  - { at: "Mon 18:30", told: [host2] }
  - { at: "Mon 19:10", off: [host2] }
