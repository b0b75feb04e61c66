# The owner shuts host2 down at half past five. At 17:55 he switches it on by its button; the window closes at six.
# host2 is not powered off after 15 minutes.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1:
      tier: low
    host2:
      tier: medium
      mac: a8:a1:59:00:00:02
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
  guests:
  - match:
      any: true
    pinned: true
  policies:
  - name: office
    hosts:
    - host2
    run:
    - from: 0 8 * * Mon-Fri
      for: 10h
begins: Mon 07:30
events:
- at: Mon 17:30
  press: host2
- at: Mon 17:55
  press: host2
ends: Tue 12:00
expect:
- from: Mon 18:00
  until: Mon 19:00
  on:
  - host2
- at: Mon 23:30
  off:
  - host2
- { warned: [goes_off], of: [host2] }
