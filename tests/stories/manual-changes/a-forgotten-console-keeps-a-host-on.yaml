# A console of PVE's web interface is left open for days. It keeps its host on for 24 hours.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Fri 08:00", for: 10h }] }
begins: Fri 13:00
events:
  - { at: "Fri 15:00", task: { host: host2, kind: vncshell, for: 70h } }
ends: Sat 16:00
expect:
  - { until: "Sat 14:59", on: [host2] }
  - { from: "Sat 15:15", off: [host2] }
  - { at_most: { notices: 3 } }
