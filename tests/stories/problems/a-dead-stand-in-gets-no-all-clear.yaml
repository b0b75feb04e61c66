# The voter loses power for a while, and host3, which should stand in, is dead. When the voter is back, no notification
# declares anything about host3 to be over.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", cut: host3 }
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 10:20", switch_on: host2 }
ends: Mon 11:00
expect:
  - { warned: [rescue], of: [host3] }
  - { over: [host2] }
  - { not_over: [host3] }
