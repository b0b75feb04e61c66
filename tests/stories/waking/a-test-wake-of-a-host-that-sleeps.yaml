# host2 sleeps. Half an hour before its window its owner tests whether it wakes: it is woken at once, and is on for the
# window.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 16:00
events:
  - { at: "Tue 07:30", test-wake: host2, yes: true }
ends: Tue 12:30
expect:
  - { at: "Tue 07:25", off: [host2] }
  - { from: "Tue 07:35", until: "Tue 12:00", on: [host2] }
