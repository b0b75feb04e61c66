# host2 is emptied while host3 has the vote. Meanwhile host3 drops below two hours of its window. host2 does not get
# the vote in the moment between the last shutdown and the power-off, so its guests do not start again.
home: stock
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 110, kind: vm, name: files, host: host2, shutdown_seconds: 100, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 11:00
events:
  - { at: "Mon 19:59", up: host2, for: 1h }
ends: Mon 22:00
expect:
  - { from: "Mon 20:55", until: "Mon 22:00", at_most: { starts: 0 } }
