# host3 has no power, and the builds end during the fourth attempt to wake it. Their condition counts for another
# quarter of an hour, which is over before the next try. So the status names no time for that try.
home: reference
settings: { signals: { builds: 0 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: ci, hosts: [host3], when: "builds > 0" }
begins: Mon 14:50
events:
  - { at: "Mon 14:55", cut: host3 }
  - { at: "Mon 15:00", signal: { builds: 2 } }
  - { at: "Mon 16:07", signal: { builds: 0 } }
ends: Mon 17:20
expect:
  - { warned: [wake_failing], of: [host3] }
