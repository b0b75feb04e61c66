# The children's server runs from two to eight. Shut down by hand on Monday, it starts again on Tuesday. Started by hand
# on Wednesday morning, it runs until the evening.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 170, kind: vm, name: blocks, host: host1, memory_mib: 2048, state: stopped, tags: [kids], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: kids }, run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
begins: Mon 08:00
events:
  - { at: "Mon 17:00", stop_guest: 170 }
  - { at: "Wed 09:00", start_guest: 170 }
ends: Wed 22:00
expect:
  - { from: "Mon 08:00", until: "Mon 13:59", stopped: [170] }
  - { from: "Mon 14:03", until: "Mon 16:59", running: [170] }
  - { from: "Mon 17:05", until: "Tue 13:59", stopped: [170] }
  - { from: "Tue 14:03", until: "Tue 19:59", running: [170] }
  - { from: "Tue 20:05", until: "Wed 08:59", stopped: [170] }
  - { from: "Wed 09:02", until: "Wed 19:59", running: [170] }
  - { from: "Wed 20:05", stopped: [170] }
  - { off: [host2, host3] }
  - { at_most: { notices: 0 } }
