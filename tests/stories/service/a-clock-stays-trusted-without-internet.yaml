# Without internet, the kernel calls the clock unsynchronised after some hours. It has not stepped,
# so the schedule goes on, also after a restart of the service.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "08:00", for: 2h }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", clock_state: unsynchronised }
  - { at: "Mon 09:20", service_down: 1m }
ends: Mon 10:20
expect:
  - { at: "Mon 09:55", on: [host2] }
  - { at: "Mon 10:15", off: [host2] }
