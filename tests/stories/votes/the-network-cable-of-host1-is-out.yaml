# host1 loses its network for a quarter of an hour at noon; host2 runs on in its window.
# The cluster does not see host2, but its API answers: it is on, so no wake-up packet would help.
# That does not count as a failed wake.
# host2 sleeps at the end of its window and is woken on Tuesday.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 12:00", partition: [[host1], [host2, host3]] }
  - { at: "Mon 12:15", heal: true }
ends: Tue 09:30
expect:
  - { from: "Mon 12:20", until: "Mon 17:55", on: [host2] }
  - { from: "Mon 18:45", until: "Tue 07:45", off: [host2] }
  - { at: "Tue 08:15", on: [host2] }
