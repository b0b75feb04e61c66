# The network breaks for some minutes while host2 boots on Tuesday, and again in its window.
# Both times spot waits for host2 until the break ends. That is not how long a boot takes, so
# Wednesday's wake is no earlier than Tuesday's.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
  - { name: host3, state: off }
guests: [{ vmid: 103, host: host1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "19:00" }] }
begins: Mon 16:30
events:
  - { at: "Tue 16:56", partition: [[host1], [host2], [host3]] }
  - { at: "Tue 17:03", heal: true }
  - { at: "Tue 18:00", partition: [[host1], [host2], [host3]] }
  - { at: "Tue 18:05", heal: true }
ends: Wed 17:10
expect:
  - { from: "Tue 20:00", until: "Wed 16:57", off: [host2] }
  - { at: "Wed 17:01", on: [host2] }
