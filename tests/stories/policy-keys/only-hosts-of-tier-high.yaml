# All three are tier high with 1 vote, spot lives on a Pi. One window each day for host3. Two stay on for votes; mains
# fail for five minutes at night and all start: host3 sleeps soon.
home: equals
hosts:
- name: host1
  starts_with_power: true
- name: host2
  starts_with_power: true
- name: host3
  starts_with_power: true
policy:
  timezone: Europe/Berlin
  hosts:
    host1:
      tier: high
      mac: a8:a1:59:00:00:01
    host2:
      tier: high
      mac: a8:a1:59:00:00:02
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
  guests:
  - match:
      any: true
    pinned: true
  policies:
  - name: w
    hosts:
    - host3
    run:
    - from: 0 8 * * Mon-Fri
      for: 10h
begins: Mon 07:30
events:
- at: Tue 03:00
  cut: host1
- at: Tue 03:00
  cut: host2
- at: Tue 03:05
  mains_back: host1
- at: Tue 03:05
  mains_back: host2
- at: Tue 03:05
  mains_back: host3
ends: Wed 07:00
expect:
- at: Mon 20:00
  off:
  - host3
- at: Tue 05:30
  off:
  - host3
