# Container 201 is limited to half a core, which PVE reports as a fraction. It is busy when the window closes,
# so it is not shut down until its load has ended.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
    config: { cpulimit: "0.5" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2], otherwise: shutdown, in_use: wait }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:30", load: { guest: 201, cpu: 90% } }
  - { at: "Mon 19:00", load: { guest: 201, cpu: 1% } }
ends: Mon 20:00
expect:
  - { until: "Mon 19:00", running: [201] }
  - { at: "Mon 19:55", off: [host2] }
