# host2 crashes at four, inside its window. One of its disks has failed, and spot cannot wake it.
# At seven the owner switches it on to see what is wrong, an hour after its window has closed.
# For some minutes host2 does not report its uptime.
# It is not powered off while he works on it, but later that night.
home: reference
storages:
  - { name: scratch, shared: false, kind: dir, hosts: [host2] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 16:00", storage: { storage: scratch, active: false } }
  - { at: "Mon 16:00", crash: host2 }
  - { at: "Mon 19:00", press: host2 }
ends: Tue 07:30
expect:
  - { at: "Mon 17:00", shown: [host_missing, wake_failing], of: [host2] }
  - { from: "Mon 19:10", until: "Mon 22:55", on: [host2] }
  - { at: "Tue 00:15", off: [host2], running: [101, 102] }
