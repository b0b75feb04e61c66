# The error page of a proxy does not show that host3 is up, so the packets go on until one arrives.
home: reference
hosts: [{ name: host3, behind_proxy: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:10", lose_packets: { host: host3, packets: 10 } }
  - { at: "Mon 10:20", up: host3, for: 1h }
ends: Mon 10:40
expect: [{ from: "Mon 10:29", on: [host3] }]
