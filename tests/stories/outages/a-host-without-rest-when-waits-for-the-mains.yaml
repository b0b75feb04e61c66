# upsmon shuts host2 down, which no `rest_when` names. Then the UPS cannot be read for an hour.
home: reference
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "23:00" }] }
    - { name: ups, hosts: [host3], rest_when: "mains = battery" }
begins: Mon 12:00
events:
  - { at: "Mon 13:00", signal: { mains: battery } }
  - { at: "Mon 13:10", press: host2 }
  - { at: "Mon 13:15", signal: { mains: null } }
  - { at: "Mon 14:15", signal: { mains: online } }
ends: Mon 14:40
expect:
  - { from: "Mon 13:15", until: "Mon 14:14", off: [host2] }
  - { from: "Mon 14:25", on: [host2] }
