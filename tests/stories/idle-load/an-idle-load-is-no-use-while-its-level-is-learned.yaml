# The VM gets its rule while it runs. The first minutes in which spot sees its idle load are no use,
# which would keep host2 on for `quiet_for`.
# This is a race.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, idle_load: { cpu: 12% } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 18:30", policy: { guests: [{ match: { any: true }, otherwise: shutdown, in_use: { quiet_for: 6h } }] } }
ends: Tue 00:00
expect:
  - { at: "Mon 22:55", on: [host2] }
  - { from: "Mon 23:20", off: [host2] }
