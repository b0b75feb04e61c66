# Of five hosts with HA, one may sleep. When the owner sends another one off, the sleeper is woken in its place.
home: equals
hosts:
  - { name: host4, votes: 1, mac: "a8:a1:59:00:00:04" }
  - { name: host5, votes: 1, mac: "a8:a1:59:00:00:05" }
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03" }
    host4: { tier: medium, mac: "a8:a1:59:00:00:04" }
    host5: { tier: high, mac: "a8:a1:59:00:00:05" }
begins: Mon 08:00
events:
  - { at: "Mon 14:00", down: host4 }
ends: Mon 16:00
expect:
  - { on: [host1, host2, host3] }
  - { at: "Mon 13:55", on: [host4], off: [host5] }
  - { from: "Mon 14:20", on: [host5], off: [host4] }
