# Five hosts have one vote each, and host2 sleeps. host1 loses its link to the others, and its API goes on answering.
# host1 sees no other host any more. But the other three are quorate, so spot relies on their answers.
# Only host1 counts as lost, and host2 is not woken for its vote.
# host2's window opens at noon, and it is woken.
home: equals
hosts:
  - { name: host2, state: off }
  - { name: host4, votes: 1 }
  - { name: host5, votes: 1 }
guests:
  - { vmid: 101, host: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: low }
    host4: { tier: low }
    host5: { tier: low }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: noon, hosts: [host2], run: [{ from: "0 12 * * *", for: 2h }] }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", partition: [[host1], [host2, host3, host4, host5]] }
  - { at: "Mon 13:00", heal: true }
ends: Mon 15:30
expect:
  - { at: "Mon 09:20", told: [host1] }
  - { from: "Mon 07:30", until: "Mon 11:45", off: [host2], at_most: { notices: 0 }, of: [host2, host3, host4, host5] }
  - { from: "Mon 12:15", until: "Mon 13:55", on: [host2] }
  - { at: "Mon 14:45", off: [host2] }
