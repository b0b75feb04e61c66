# The films are done at ten. host1 is drained and restarted for its updates at noon: they look for new ones on host2.
home: reference
guests:
  - { vmid: 150, kind: vm, name: films, host: host1, tags: [batch], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host1, host2], preemptible: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 08:00
events:
  - { at: "Mon 10:00", stop_guest: 150 }
  - { at: "Mon 11:50", drain: host1, by: anna }
  - { at: "Mon 12:00", press: host1 }
  - { at: "Mon 12:03", press: host1 }
ends: Mon 14:00
expect:
  - { from: "Mon 10:05", until: "Mon 12:00", stopped: [150] }
  - { from: "Mon 12:20", running: { 150: host2 } }
  - { warned: [guest_waits], of: [102] }
