# host3 is in use until 10:00, and may sleep when it has been idle for an hour. A restart of spot changes nothing about that.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 170, kind: vm, name: render, host: host3, cores: 4, state: stopped, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, idle: { below: 10%, for: 1h } }
  guests:
    - { match: { vmid: [170] }, prefer: [host3], otherwise: shutdown }
  policies:
    - { name: work, hosts: [host3], run: [{ from: "08:00", for: 1h }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:10", load: { guest: 170, cpu: 90% } }
  - { at: "Mon 10:00", load: { guest: 170, cpu: 1% } }
  - { at: "Mon 10:05", service_down: 5s }
ends: Mon 12:00
expect:
  - { from: "Mon 08:10", until: "Mon 10:58", running: [170] }
  - { from: "Mon 11:04", off: [host3] }
