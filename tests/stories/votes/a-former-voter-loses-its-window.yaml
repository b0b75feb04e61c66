# host2 hands its vote to host3 and goes off. A window wakes it soon afterwards, and the owner removes that window.
# The vote was not why host2 was on, so the owner is told that it will go off.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_off: 5m, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 103 }, otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "13:00", to: "20:00" }] }
    - { name: office, hosts: [host2], run: [{ from: "13:20", to: "18:00" }] }
begins: Mon 07:30
events:
  - { at: "Mon 13:01", down: host2, for: 10m, by: anna }
  - at: "Mon 13:25"
    policy: { policies: [{ name: render, hosts: [host3], run: [{ from: "13:00", to: "20:00" }] }] }
ends: Mon 15:00
expect:
  - { at: "Mon 13:09", off: [host2] }
  - { from: "Mon 13:22", until: "Mon 13:50", on: [host2] }
  - { warned: [goes_off], of: [host2] }
  - { at: "Mon 14:10", off: [host2] }
