# A condition without windows stays true for days.
home: stock
guests: [{ vmid: 103, host: host1 }]
settings: { signals: { builds: 1 } }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: builds, hosts: [host3], when: "builds > 0" }
begins: Mon 03:00
ends: Tue 03:00
expect: []
