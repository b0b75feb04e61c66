# spot and the NUT server outlast the outage. upsmon shuts the only host down between two looks.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01", starts_with_power: false }, { name: host2, state: off }]
settings: { here: outside, signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: ups, hosts: [host2, host3], rest_when: "mains = battery" }]
begins: Mon 10:00
events:
  - { at: "Mon 10:05", signal: { mains: battery } }
  - { at: "Mon 10:20:07", press: host1 }
  - { at: "Mon 11:00", signal: { mains: online } }
ends: Mon 11:20
expect:
  - { from: "Mon 10:25", until: "Mon 10:59", off: [host1] }
  - { from: "Mon 11:08", on: [host1], running: [100] }
  - { warned: [unseen] }
