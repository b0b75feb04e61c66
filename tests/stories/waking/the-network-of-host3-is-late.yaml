# host3 is woken for its window and boots, but the cluster network does not reach it for half an hour.
# Its own API answers, so it is on: packets would not help, and the wake does not count as failed.
# It joins late, sleeps after its window, and is woken on Tuesday as before.
home: reference
hosts:
  - { name: host3, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 4h }] }
begins: Mon 07:00
events:
  - { at: "Mon 07:40", partition: [[host1, host2], [host3]] }
  - { at: "Mon 08:35", heal: true }
ends: Tue 08:30
expect:
  - { at: "Mon 08:30", told: [host3] }
  - { from: "Mon 08:45", until: "Mon 11:55", on: [host3] }
  - { from: "Mon 12:45", until: "Tue 07:45", off: [host3] }
  - { at: "Tue 08:15", on: [host3] }
