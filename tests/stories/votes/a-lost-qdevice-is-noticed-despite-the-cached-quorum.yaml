# The QDevice fails twice while two hosts sleep. No member changes, so PVE's status still shows a quorum.
# Each time the rescue begins within a minute.
# This is a race.
home: stock
qdevice: { algorithm: lms, votes: 2 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  quorum: { qnetd: outside }
begins: Mon 07:00
events:
  - { at: "Mon 07:10", down: host2, yes: true }
  - { at: "Mon 08:00", qdevice: dead }
  - { at: "Mon 08:10", qdevice: alive }
  - { at: "Mon 10:02", qdevice: dead }
ends: Mon 10:15
expect:
  - { at: "Mon 07:59", off: [host2, host3] }
  - { from: "Mon 08:00", until: "Mon 08:02", warned: [no_quorum] }
  - { at: "Mon 08:03", on: [host2, host3] }
  - { at: "Mon 10:01", off: [host2, host3] }
  - { at: "Mon 10:05", on: [host2, host3] }
  # host3 needs 90 seconds to join.
  - { at_most: { seconds_without_quorum: 300 } }
