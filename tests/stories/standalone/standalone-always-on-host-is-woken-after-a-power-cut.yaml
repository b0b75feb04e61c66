# The only host has tier low and a MAC address. It loses power at 11:00, while the machine that runs spot does not. It is
# woken when the power is back, and its guests run again.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
begins: Mon 10:00
events:
  - { at: "Mon 11:00", cut: host1 }
  - { at: "Mon 11:20", mains_back: host1 }
ends: Mon 12:45
expect:
  - { from: "Mon 12:30", on: [host1], running: [100, 101] }
