# Two hosts and a QDevice on a Pi. The Pi dies at half past five. At half past six the owner shuts host2 down, at eight
# he switches
# it on again by its button to work. At a quarter past eight the Pi is back.
home: pair
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
  quorum: { qnetd: outside }
begins: Tue 17:00
events:
  - { at: "Tue 17:30", qdevice: dead }
  - { at: "Tue 18:30", press: host2 }
  - { at: "Tue 20:00", press: host2 }
  - { at: "Tue 20:15", qdevice: alive }
ends: Wed 01:00
expect:
  - { from: "Tue 20:10", until: "Tue 23:55", on: [host2] }
  - { at: "Wed 00:45", off: [host2] }
