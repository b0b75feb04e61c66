# host3 has a long window and `idle:`. On Monday nobody uses it, so host2 must not go off only to be woken again.
# On Tuesday it is busy, and takes the vote after two hours.
home: stock
guests: [{ vmid: 103, host: host1 }]
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90, idle: { below: 5%, for: 30m } }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "10:00", to: "20:00" }] }
begins: Mon 09:00
events:
  - { at: "Tue 10:10", load: { host: host3, cpu: 60% } }
ends: Tue 14:00
expect:
  - { from: "Mon 09:00", until: "Tue 12:15", on: [host2] }
  - { from: "Mon 11:00", until: "Tue 09:30", off: [host3] }
  - { from: "Tue 13:00", on: [host3], off: [host2] }
