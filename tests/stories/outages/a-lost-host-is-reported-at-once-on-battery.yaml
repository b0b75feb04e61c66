# host2 is still missing after a power cut when the mains fail again. It cannot come back now, so the alarm does not wait.
# This story needs the close pace.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: outage, hosts: [host2], rest_when: { is: "mains = battery", for: 20m } }
begins: Mon 16:00
events:
  - { at: "Mon 18:50", no_boot: host2 }
  - { at: "Mon 19:00", cut: host1 }
  - { at: "Mon 19:00", cut: host2 }
  - { at: "Mon 19:00", spot_loses_power: 1290s }
  - { at: "Mon 19:20", mains_back: host1 }
  - { at: "Mon 19:20", mains_back: host2 }
  - { at: "Mon 19:23", signal: { mains: battery } }
ends: Mon 19:35
expect:
  - { from: "Mon 19:23", until: "Mon 19:26", warned: [host_lost], of: [host2] }
