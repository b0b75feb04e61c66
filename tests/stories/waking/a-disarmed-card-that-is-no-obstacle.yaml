# The cards of host2 and host3 show as disarmed, but the firmware arms them at each power-off.
# host2 passes a test wake with such a card, and the policy vouches for host3.
# Neither was armed for a wake, so both sleep when their window ends.
home: reference
hosts:
  - { name: host2, version: "9.2.11", wol: firmware, state: on }
  - { name: host3, version: "9.2.11", wol: firmware, state: on }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true, wake: { proven: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", enforce: true, wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "08:00", to: "09:00" }] }
begins: Mon 08:00
events:
  - { at: "Mon 08:15", test-wake: host2, by: anna, yes: true }
ends: Mon 09:30
expect:
  - { at: "Mon 08:50", on: [host2, host3] }
  - { at: "Mon 09:29", off: [host2, host3] }
