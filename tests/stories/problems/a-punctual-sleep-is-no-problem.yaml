# A container keeps its host on for two nights, and the owner is warned. On the third day the container is stopped. The
# punctual sleep of that evening is no occasion for another warning about the hours that were lost.
home: reference
guests: [{ vmid: 140, kind: ct, name: new, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Wed 03:00", stop_guest: 140 }
ends: Wed 18:45
expect:
  - { from: "Mon 23:45", until: "Tue 00:45", warned: [stays_on], of: [host2] }
  - { from: "Wed 07:00", until: "Wed 18:45", at_most: { notices: 0 } }
  - { at: "Wed 18:45", off: [host2] }
