# spot polls host1, which is shut down. Its QDevice daemon stops at once, and its guests take minutes.
# The QDevice still votes for host2 and host3, so host4 is not needed.
# This is a race.
home: pair
hosts:
  - { name: host1, always_on: false, mac: "a8:a1:59:00:00:01" }
  - { name: host3, votes: 1 }
  - { name: host4, votes: 1, mac: "a8:a1:59:00:00:04", state: off }
guests:
  - { vmid: 100, shutdown_seconds: 170, startup: { order: 1 } }
  - { vmid: 101, shutdown_seconds: 170, startup: { order: 2 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
    host2: { tier: low }
    host3: { tier: low }
    host4: { tier: high, mac: "a8:a1:59:00:00:04", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  quorum: { qnetd: outside }
begins: Mon 07:45
events:
  - { at: "Mon 08:00", press: host1 }
  - { at: "Mon 08:00:03", qdevice_daemon: { host: host1, runs: false } }
  # A restart makes spot ask about the QDevice just then.
  - { at: "Mon 08:00:30", service_down: 10s }
ends: Mon 08:20
expect:
  - { off: [host4] }
  - { at: "Mon 08:15", off: [host1] }
