# Five minutes after host2 has gone off, PVE no longer shows that guest 900 is a template. spot remembers it, also
# after a restart, and does not wake host2 for a request that could never be fulfilled.
home: reference
guests: [{ vmid: 900, kind: vm, name: golden, host: host2, state: stopped, template: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Mon 22:30", service_down: 2m }
  - { at: "Mon 23:00", up: 900 }
ends: Mon 23:30
expect:
  - { from: "Mon 22:20", until: "Mon 23:30", off: [host2] }
