# host3 was on twice today, and spot was restarted meanwhile. Since 11:15 it sleeps.
# At 14:00 the owner makes it the helper of host1, which has room. host3 stays off.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: host3, for: 45m, by: anna }
  - { at: "Mon 10:00", up: host3, for: 75m, by: anna }
  - { at: "Mon 10:30", service_down: 2m }
  - at: "Mon 14:00"
    policy:
      policies:
        - { name: overflow, hosts: [host3], when_full: { hosts: [host1], memory: 85% } }
ends: Mon 20:00
expect:
  - { at: "Mon 09:30", off: [host3] }
  - { at: "Mon 10:45", on: [host3] }
  - { from: "Mon 12:00", off: [host2, host3] }
