# host3 is unplugged at the beginning of its window. After the second attempt the owner switches it on.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:35", cut: host3 }
  - { at: "Mon 08:25", mains_back: host3 }
  - { at: "Mon 08:26", switch_on: host3 }
ends: Mon 08:50
expect:
  - { warned: [wake_failing], of: [host3] }
  - { at: "Mon 08:45", on: [host3] }
