# host2 does not boot after a power cut. A restart of spot does not delay the alarm beyond its
# `boot_within`, and its failed wakes cause no second one.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, boot_within: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 18:50", no_boot: host2 }
  - { at: "Mon 19:00", cut: host1 }
  - { at: "Mon 19:00", cut: host2 }
  - { at: "Mon 19:00", spot_loses_power: 1290s }
  - { at: "Mon 19:20", mains_back: host1 }
  - { at: "Mon 19:20", mains_back: host2 }
  - { at: "Mon 19:36", service_down: 20s }
ends: Mon 20:45
expect:
  - { until: "Mon 19:40", at_most: { notices: 0 } }
  - { from: "Mon 19:40", until: "Mon 19:43", warned: [host_lost], of: [host2] }
  - { at_most: { notices: 1 } }
