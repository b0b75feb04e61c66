# The policy drops both hooks while the host is off. What `before_off` has done is undone all the same.
home: pair
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, before_off: drain-node, after_on: uncordon }
  policies:
    - { name: by-day, hosts: [host2], run: [{ from: "0 17 * * *", to: "0 18 * * *" }, { from: "0 19 * * *", for: 3h }] }
settings:
  hooks:
    drain-node: { takes: 10s }
    uncordon: { takes: 10s }
begins: Mon 17:20
events:
  - at: "Mon 18:30"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
ends: Mon 19:15
expect:
  - { from: "Mon 18:00", until: "Mon 18:30", hooks: [drain-node] }
  - { from: "Mon 18:30", hooks: [uncordon] }
