# host1 was on when spot first looked, so it stays on until 20:30. Its owner reboots it at 18:00, and evidently works
# on it: the four hours begin anew.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 16:30
events:
  - { at: "Mon 18:00", reboot: host1 }
ends: Mon 22:30
expect:
  - { from: "Mon 18:05", until: "Mon 21:59", on: [host1] }
  - { from: "Mon 22:15", off: [host1] }
