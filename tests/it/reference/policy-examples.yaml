# A story for each example of docs/reference/policy.md, under its heading. It expects what the text
# below the example says. policy_examples.rs adds the policy, and the home `reference`.
A complete policy:
  hosts: [{ name: host2, state: off }]
  guests: [{ vmid: 201, kind: vm, name: jellyfin, host: host2, state: stopped, onboot: true }]
  begins: Mon 16:30
  events: [{ at: "Mon 20:00", up: host3, for: 1h }]
  ends: Mon 23:30
  expect:
    - { from: "Mon 16:30", until: "Mon 19:55", off: [host3] }
    - { from: "Mon 17:05", until: "Mon 22:55", on: [host1, host2], running: { 201: host2 } }
    - { at: "Mon 20:10", on: [host3] }
    - { at: "Mon 23:15", on: [host1], off: [host2, host3], stopped: [201] }

Hosts:
  begins: Mon 18:00
  events: [{ at: "Mon 18:10", up: host3, for: 30m }]
  ends: Mon 19:00
  expect:
    - { at: "Mon 18:20", on: [host3] }
    - { at: "Mon 18:55", on: [host1], off: [host3] }

Waking a host:
  hosts: [{ name: host2, state: off }]
  begins: Mon 08:20
  ends: Mon 09:00
  expect:
    - { at: "Mon 08:38", off: [host3] }
    - { at: "Mon 08:45", on: [host3] }

How long a host stays on:
  begins: Mon 18:00
  events: [{ at: "Mon 18:10", up: host3 }]
  ends: Mon 20:30
  expect:
    - { from: "Mon 18:15", until: "Mon 20:05", on: [host3] }
    - { at: "Mon 20:25", off: [host3] }

Quiet hours:
  hosts: [{ name: host2, state: off }]
  begins: Mon 15:00
  events: [{ at: "Mon 15:05", up: host2, for: 20m }]
  ends: Mon 18:15
  expect:
    - { at: "Mon 15:15", on: [host2] }
    - { from: "Mon 17:05", until: "Mon 17:55", off: [host2] }
    - { at: "Mon 18:10", on: [host2] }

A host that sleeps when it is idle:
  hosts: [{ name: host2, state: off }]
  begins: Mon 16:45
  ends: Mon 19:00
  expect:
    - { at: "Mon 17:10", on: [host2] }
    - { at: "Mon 18:45", off: [host2] }

Work that keeps a host on:
  hosts: [{ name: host2, state: off }]
  begins: Mon 22:00
  events:
    - { at: "Mon 22:01", check: { logins: busy } }
    - { at: "Mon 23:30", check: { logins: idle } }
  ends: Tue 00:30
  expect:
    - { from: "Mon 22:10", until: "Mon 23:30", on: [host2] }
    - { at: "Tue 00:25", off: [host2] }

Hooks:
  hosts: [{ name: host2, state: off }]
  settings: { hooks: { drain-node: { takes: 1m }, uncordon: { takes: 1m } } }
  begins: Mon 22:00
  ends: Mon 23:20
  expect:
    - { from: "Mon 22:00", until: "Mon 22:50", hooks: [uncordon] }
    - { from: "Mon 22:50", until: "Mon 23:20", hooks: [drain-node] }
    - { at: "Mon 23:15", off: [host2] }

A host that serves a storage:
  hosts: [{ name: host2, state: off }]
  storages: [{ name: tank, shared: true, kind: iscsi, served_by: host3, hosts: [host2, host3] }]
  guests: [{ vmid: 201, kind: vm, name: jellyfin, host: host2, state: stopped, disks: [{ storage: tank }] }]
  begins: Mon 10:00
  events: [{ at: "Mon 10:10", up: 201, for: 1h }]
  ends: Mon 12:30
  expect:
    - { at: "Mon 10:05", off: [host3] }
    - { from: "Mon 10:25", until: "Mon 11:05", on: [host3], running: { 201: host2 } }
    - { at: "Mon 12:25", off: [host3] }

Windows:
  hosts: [{ name: host2, state: off }]
  begins: Fri 07:30
  ends: Sun 23:30
  expect:
    - { from: "Fri 08:00", until: "Fri 18:00", on: [host2] }
    - { from: "Fri 18:15", until: "Sat 08:45", off: [host2] }
    - { from: "Sat 09:00", until: "Sun 23:00", on: [host2] }
    - { at: "Sun 23:15", off: [host2] }

Backups:
  hosts: [{ name: host2, state: off }]
  storages: [{ name: local, content: backup }]
  guests:
    - { vmid: 201, kind: vm, name: jellyfin, host: host2, state: stopped }
    - { vmid: 301, kind: vm, name: games, host: host3, state: stopped }
  backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m }]
  begins: Mon 02:30
  ends: Mon 04:15
  expect:
    - { from: "Mon 02:30", until: "Mon 04:00", backed_up: [201, 301] }
    - { at: "Mon 04:10", off: [host2, host3] }

Conditions:
  hosts: [{ name: host2, state: off }]
  settings: { signals: { builds: 0 } }
  begins: Mon 10:00
  events:
    - { at: "Mon 10:20", signal: { builds: 2 } }
    - { at: "Mon 11:00", signal: { builds: 0 } }
  ends: Mon 11:30
  expect:
    - { at: "Mon 10:15", off: [host3] }
    - { from: "Mon 10:25", until: "Mon 11:14", on: [host3] }
    - { at: "Mon 11:25", off: [host3] }

Off while a condition is true:
  hosts: [{ name: host2, state: off }]
  settings: { signals: { mains: online } }
  begins: Mon 18:00
  events: [{ at: "Mon 18:20", signal: { mains: battery } }]
  ends: Mon 18:40
  expect:
    - { at: "Mon 18:24", on: [host2] }
    - { at: "Mon 18:35", off: [host2] }

The cheapest hours:
  hosts: [{ name: host2, state: off }]
  settings: { signals: { price: 0.3 } }
  begins: Mon 21:00
  events:
    - { at: "Mon 21:01", signal: { price: { "Mon 20:00": 0.3, "Tue 01:00": 0.1, "Tue 05:00": 0.3, "Tue 12:00": 0.3 } } }
  ends: Tue 05:30
  expect:
    - { from: "Mon 21:00", until: "Tue 00:45", off: [host3] }
    - { from: "Tue 01:00", until: "Tue 05:00", on: [host3] }
    - { at: "Tue 05:15", off: [host3] }

When a host is full:
  hosts: [{ name: host2, state: off }]
  begins: Mon 10:00
  events:
    - { at: "Mon 10:10", load: { host: host1, cpu: 95% } }
    - { at: "Mon 10:40", load: { host: host1, cpu: 5% } }
  ends: Mon 13:00
  expect:
    - { at: "Mon 10:13", off: [host2] }
    - { at: "Mon 10:25", on: [host2] }
    - { at: "Mon 12:55", off: [host2] }

Guests:
  guests:
    - { vmid: 101, host: host2 }
    - { vmid: 201, kind: vm, name: jellyfin, host: host2, tags: [media], disks: [{ storage: nas }] }
    - { vmid: 202, kind: vm, name: minecraft, host: host2, disks: [{ storage: nas }] }
  begins: Mon 18:00
  ends: Tue 17:30
  expect:
    - { at: "Mon 23:30", off: [host2], saved: [101], stopped: [201], running: { 202: host1 } }
    - { at: "Tue 17:25", running: { 101: host2, 201: host2, 202: host2 } }

Guests that move:
  hosts: [{ name: host2, state: off }]
  guests:
    - { vmid: 202, kind: vm, name: minecraft, host: host1, disks: [{ storage: nas }] }
    - { vmid: 203, kind: ct, name: pihole, host: host1, disks: [{ storage: nas }] }
  begins: Mon 21:00
  ends: Mon 23:30
  expect:
    - { at: "Mon 22:00", running: { 202: host2, 203: host2 } }
    - { at: "Mon 23:25", off: [host2], running: { 202: host1, 203: host1 } }

Guests in use:
  hosts: [{ name: host2, state: off }]
  guests: [{ vmid: 201, kind: ct, name: jellyfin, host: host2, state: stopped, onboot: true }]
  begins: Mon 22:00
  events:
    - { at: "Mon 22:30", load: { guest: 201, cpu: 1%, network: 500 kB/s } }
    - { at: "Mon 23:40", load: { guest: 201, cpu: 0%, network: 0 MB/s } }
  ends: Tue 00:20
  expect:
    - { from: "Mon 22:10", until: "Mon 23:58", running: { 201: host2 } }
    - { at: "Tue 00:15", off: [host2] }

Guests that need each other:
  hosts: [{ name: host2, state: off }]
  guests:
    - { vmid: 200, kind: vm, name: truenas, host: host2, state: stopped }
    - { vmid: 201, kind: vm, name: jellyfin, host: host2, state: stopped, needs: [200] }
  begins: Mon 10:00
  events: [{ at: "Mon 10:10", up: 201, for: 1h }]
  ends: Mon 11:40
  expect:
    - { at: "Mon 10:30", running: { 200: host2, 201: host2 } }
    - { at: "Mon 11:35", off: [host2], stopped: [200, 201] }

A guest with its own hours:
  hosts: [{ name: host2, state: off }]
  guests:
    - { vmid: 110, kind: vm, name: school, host: host1, state: stopped, tags: [kids] }
    - { vmid: 210, kind: vm, name: render, host: host2, state: stopped, tags: [batch] }
  begins: Mon 13:45
  ends: Mon 20:20
  expect:
    - { at: "Mon 13:55", stopped: [110, 210] }
    - { at: "Mon 14:10", running: { 110: host1 }, off: [host2] }
    - { at: "Mon 20:15", running: { 210: host2 }, stopped: [110] }

A guest that starts on demand:
  guests: [{ vmid: 301, kind: vm, name: games, host: host3, state: stopped }]
  begins: Mon 17:00
  events:
    - { at: "Mon 17:05", up: host3, for: 20m }    # spot reads the MAC address of the guest
    - { at: "Mon 19:00", knock: 301 }
    - { at: "Mon 20:00", stop_guest: 301 }
  ends: Mon 20:20
  expect:
    - { at: "Mon 18:55", off: [host3] }
    - { at: "Mon 19:10", running: { 301: host3 } }
    - { at: "Mon 20:15", off: [host3] }

Quorum and migrations:
  begins: Mon 18:00
  ends: Tue 06:00
  expect:
    - { from: "Mon 18:00", until: "Tue 06:00", on: [host2], off: [host3] }

Accepted problems:
  begins: Mon 18:00
  events:
    - { at: "Mon 18:05", up: host3, for: 2h }
    - { at: "Mon 18:30", crash: host3 }
  ends: Mon 18:38
  expect:
    - { from: "Mon 18:30", until: "Mon 18:38", at_most: { notices: 0 } }
