# A guest on host1 needs the database on host3. That host stays on in its booking until the guest has stopped.
home: reference
guests:
  - { vmid: 130, kind: vm, name: db, host: host3, state: stopped, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: app, host: host1, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: db }, pinned: true, otherwise: shutdown }
    - { match: { name: app }, pinned: true, needs: [db] }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "07:00", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:40", up: 131 }
  - { at: "Mon 07:50", down: host3, from: "Mon 08:00", for: 4h }
  - { at: "Mon 08:20", down: 131 }
ends: Mon 09:05
expect:
  - { from: "Mon 07:50", until: "Mon 08:19", running: { 130: host3, 131: host1 } }
  - { at: "Mon 09:00", off: [host3] }
