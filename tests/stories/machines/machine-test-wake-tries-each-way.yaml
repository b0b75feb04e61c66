# A test wake powers the host off once for each of its three ways. From then on it sleeps by its policy.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on, bmc: true, plug: true }]
settings: { ways: { bmc3: { redfish: host3 }, plug3: { plug: host3 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { by: [packet, bmc3, plug3], proven: false }, lease: 30m }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", test-wake: host3 }
ends: Mon 12:00
expect:
  - { from: "Mon 09:00", until: "Mon 09:59", on: [host3] }
  - { from: "Mon 11:30", off: [host3] }
  - { at_most: { shutdowns: 4 }, of: [host3] }
