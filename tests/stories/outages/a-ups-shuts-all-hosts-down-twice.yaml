# The mains fail twice on one day, and each time a UPS shuts all hosts down, host1 last. spot runs elsewhere.
# host2 has its window, and anna has host3 for twelve hours.
# Neither of these shutdowns counts as manual.
# Each time host1 is back after a quarter of an hour, and both hosts are woken again.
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
  - { at: "Mon 08:00", up: host3, for: 12h, by: anna, because: rendering }
  - { at: "Mon 09:58", press: host3 }
  - { at: "Mon 09:59", press: host2 }
  - { at: "Mon 10:00", press: host1 }
  - { at: "Mon 10:15", press: host1 }
  - { at: "Mon 13:58", press: host3 }
  - { at: "Mon 13:59", press: host2 }
  - { at: "Mon 14:00", press: host1 }
  - { at: "Mon 14:15", press: host1 }
ends: Mon 21:30
expect:
  - { from: "Mon 10:40", until: "Mon 13:57", on: [host2, host3] }
  - { from: "Mon 14:40", until: "Mon 17:55", on: [host2, host3] }
  - { from: "Mon 18:45", off: [host2] }
  - { from: "Mon 18:00", until: "Mon 19:55", on: [host3] }
  - { at: "Mon 20:45", off: [host3] }
  - { warned: [unseen] }
