# host3 runs a VM that spot's API token cannot see. host3's own report lists it.
# At noon the window of host3 closes. host3 stays on, and the owner is told why.
# At two he gives the token the right to see the VM.
# The VM moves to host1, and host3 sleeps.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 666, kind: vm, name: secret, host: host3, hidden: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 101, 102] }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 14:00", show: 666 }
ends: Mon 16:30
expect:
  - { until: "Mon 13:59", on: [host3] }
  - { running: [666] }
  - { at: "Mon 13:00", shown: [no_hidden_guest], of: [host3] }
  - { at: "Mon 15:15", off: [host3] }
