# host3 is woken ahead of a window with `when:`. It must not stay on until its next ordinary window.
home: reference
settings: { signals: { builds: 1 } }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: builds, hosts: [host3], when: "builds > 0", run: [{ from: "01:00", to: "02:00" }] }
    - { name: day, hosts: [host3], run: [{ from: "10:00", to: "14:00" }] }
begins: Mon 00:30
ends: Mon 10:10
expect:
  - { at: "Mon 01:00", on: [host3] }
  - { from: "Mon 02:15", until: "Mon 09:45", off: [host3] }
  - { at: "Mon 10:05", on: [host3] }
