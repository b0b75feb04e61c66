# With an HA guest and three equal votes, a reboot during the sleep of host3 would reset the remaining host. The owner
# accepts that, and is warned once. With the spare vote that the warning proposes, it stays on.
home: equals
hosts: [{ name: host3, state: off }]
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  quorum: { spare: 0 }
  policies: [{ name: job, hosts: [host3], run: [{ from: "09:00", for: 40m }] }]
begins: Mon 08:00
events:
  - { at: "Mon 10:30", policy: { quorum: { spare: 1 } } }
ends: Mon 11:00
expect:
  - { from: "Mon 08:00", until: "Mon 08:15", warned: [ha_no_spare_vote] }
  - { from: "Mon 08:15", until: "Mon 10:29", at_most: { notices: 0 } }
  - { at: "Mon 10:25", off: [host3] }
  - { from: "Mon 10:30", warned: [rescue], of: [host3] }
  - { from: "Mon 10:40", on: [host1, host2, host3] }
