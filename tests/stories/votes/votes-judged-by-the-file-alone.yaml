# Three hosts have one vote each. The owner wants power-offs judged by corosync.conf alone (`evidence: configured`).
# On Monday evening host3 sleeps, and host2 stays on for its vote.
# On Tuesday he writes three votes for host1 into the file, and corosync does not load it.
# By the file host1 would be quorate alone, but in fact the quorum would be lost. So both hosts stay on until corosync
# counts the same.
home: equals
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, prefer: [host1] }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  quorum: { evidence: configured }
begins: Mon 07:30
events:
  - { at: "Tue 09:00", edit_votes: { host: host1, votes: 3 } }
  - { at: "Tue 20:00", raise_config: true }
ends: Wed 07:00
expect:
  - { at_most: { seconds_without_quorum: 0 } }
  - { at: "Mon 18:45", off: [host3], on: [host2] }
  - { from: "Tue 08:15", until: "Tue 19:59", on: [host2, host3] }
  - { at: "Tue 19:30", shown: [evidence], of: [host3] }
  - { at: "Tue 21:30", off: [host2, host3] }
