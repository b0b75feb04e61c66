# The QDevice's daemon stops on host2 while that host is being emptied, so for a moment its vote seems to be needed.
# The desktop stays on host1, and is not moved there and back again.
home: pair
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  quorum: { qnetd: outside }
  guests: [{ match: { vmid: [101] }, prefer: [host2, host1] }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "18:00" }] }]
begins: Mon 07:00
events:
  - { at: "Mon 08:00", down: host2, yes: true }
  - { at: "Mon 08:00:20", qdevice_daemon: { host: host2, runs: false } }
ends: Mon 08:20
expect:
  - { from: "Mon 07:59", at_most: { moves: 1, seconds_without_quorum: 0 } }
