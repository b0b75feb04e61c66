# The owner freezes all hosts and shuts them down. Afterwards host1 is switched on, and wakes the others once unfrozen.
home: stock
hosts: [{ name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: by-day, hosts: [host2, host3], run: [{ from: "08:00", to: "20:00" }] }
begins: Mon 09:45
events:
  - { at: "Mon 09:55", freeze: host1 }
  - { at: "Mon 09:55", freeze: host2 }
  - { at: "Mon 09:55", freeze: host3 }
  - { at: "Mon 10:00", press: host3 }
  - { at: "Mon 10:02", press: host2 }
  - { at: "Mon 10:04", press: host1 }
  - { at: "Mon 10:15", cut: host1 }
  - { at: "Mon 10:15", cut: host2 }
  - { at: "Mon 10:15", cut: host3 }
  - { at: "Mon 11:02", mains_back: host1 }
  - { at: "Mon 11:02", mains_back: host2 }
  - { at: "Mon 11:02", mains_back: host3 }
  - { at: "Mon 11:03", switch_on: host1 }
  - { at: "Mon 11:15", unfreeze: host1 }
  - { at: "Mon 11:15", unfreeze: host2 }
  - { at: "Mon 11:15", unfreeze: host3 }
ends: Mon 11:40
expect:
  - { from: "Mon 10:10", until: "Mon 11:14", off: [host2, host3] }
  - { at: "Mon 11:35", on: [host1, host2, host3], running: [100, 101, 102, 103] }
