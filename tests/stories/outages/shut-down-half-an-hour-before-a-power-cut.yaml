# host2 is shut down to be cleaned. Half an hour later the whole home loses its power, spot included, for 45 minutes.
# The shutdown was not part of the outage: host2 stays off until its next window opens.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 14:10", press: host2 }
  - { at: "Mon 14:40", service_down: 47m }
  - { at: "Mon 14:40:01", cut: host1 }
  - { at: "Mon 15:25", mains_back: host1 }
ends: Tue 09:00
expect:
  - { at: "Mon 14:00", on: [host2] }
  - { from: "Mon 14:20", until: "Tue 07:30", off: [host2] }
  - { at: "Tue 08:15", on: [host2] }
