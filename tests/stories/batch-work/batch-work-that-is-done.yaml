# A VM transcodes films whenever host2 is on, and powers itself off when it has no more. On Monday that is at noon: it
# stays off although host2 is on until six. On Tuesday it looks for new films.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 150, kind: vm, name: films, host: host2, state: stopped, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host2], preemptible: true }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 12:00", stop_guest: 150 }
ends: Tue 09:00
expect:
  - { from: "Mon 08:15", until: "Mon 11:59", running: { 150: host2 } }
  - { from: "Mon 12:05", until: "Tue 07:30", stopped: [150] }
  - { from: "Mon 12:05", until: "Mon 17:55", on: [host2] }
  - { at: "Tue 08:15", running: { 150: host2 } }
