# host2 is on for the office until six. A preemptible CI runner starts there with the window, without a request, and
# is shut down before host2 sleeps. It wakes no host in the evening or at night.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 150, kind: vm, name: runner, host: host2, state: stopped, tags: [batch], disks: [{ storage: nas }] }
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
events: []
ends: Tue 09:00
expect:
  - { from: "Mon 07:00", until: "Mon 07:40", off: [host2], stopped: [150] }
  - { from: "Mon 08:15", until: "Mon 17:55", running: { 150: host2 } }
  - { from: "Mon 18:30", until: "Tue 07:30", off: [host2], stopped: [150] }
  - { at: "Tue 08:15", running: { 150: host2 } }
  - { at_most: { moves: 0, notices: 0 } }
