# host3 has failed to wake, and is not tried again while its UPS is on battery. It is still wanted, so
# `/ok/host3` must not report a recovery. Every story checks that route.
home: reference
settings: { signals: { ups: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: days, hosts: [host3], run: [{ from: "10:00", for: 6h }] }
    - { name: outage, hosts: [host3], rest_when: { is: "ups = battery", for: 30m } }
begins: Mon 09:00
events:
  - { at: "Mon 09:10", lose_packets: { host: host3, packets: 1000 } }
  - { at: "Mon 10:40", signal: { ups: battery } }
  - { at: "Mon 11:05", signal: { ups: online } }
ends: Mon 11:30
expect:
  - { warned: [wake_failing], of: [host3] }
  - { at: "Mon 11:00", shown: [off_on_battery], of: [host3] }
  - { not_over: [host3] }
