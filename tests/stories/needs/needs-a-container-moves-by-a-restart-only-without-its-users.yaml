# The database moves by a restart. When host2 sleeps, that waits until the wiki has been shut down. The database does
# not return to host2 under the blog, which runs on host1, until that has stopped.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: wiki, host: host2, needs: [140] }
  - { vmid: 142, kind: ct, name: blog, host: host1, state: stopped, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: database }, prefer: [host2, host1], restart: true }
    - { match: { name: wiki }, prefer: [host2], otherwise: shutdown, needs: database }
    - { match: { name: blog }, needs: database }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }, { from: "10:00", to: "12:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:30", start_guest: 142 }
  - { at: "Mon 10:15", stop_guest: 141 }
  - { at: "Mon 10:20", stop_guest: 142 }
ends: Mon 10:30
expect:
  - { at: "Mon 09:10", off: [host2], running: { 140: host1 } }
  - { from: "Mon 09:10", until: "Mon 10:19", running: { 140: host1 } }
  - { at: "Mon 10:10", running: [141], told: [140] }
  - { from: "Mon 10:25", running: { 140: host2 } }
