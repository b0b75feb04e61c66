# host2 hangs in its window. Somebody requests it later, and just then the UPS is on battery for three minutes.
# That outage did not take host2 down, so the request is still a new reason, and its failed wake causes a warning.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "19:00" }] }
    - { name: outage, hosts: [host2], rest_when: { is: "mains = battery", for: 20m } }
begins: Mon 16:30
events:
  - { at: "Mon 18:55", crash: host2 }
  - { at: "Mon 21:00", up: host2, for: 2h }
  - { at: "Mon 21:01", signal: { mains: battery } }
  - { at: "Mon 21:04", signal: { mains: online } }
ends: Mon 21:45
expect:
  - { from: "Mon 18:55", until: "Mon 19:10", warned: [host_lost], of: [host2] }
  - { from: "Mon 21:00", until: "Mon 21:45", warned: [wake_failing], of: [host2] }
