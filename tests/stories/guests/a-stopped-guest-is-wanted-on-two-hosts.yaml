# A guest has stopped with its host, and a magic packet asks for it there. A lease keeps a host on that
# it prefers. It starts where it was asked for, and is not moved to and fro.
home: reference
guests: [{ vmid: 101, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [101] }, knock: true, prefer: [host3, host2, host1] }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:10", cut: host2 }
  - { at: "Mon 09:12", knock: 101 }
  - { at: "Mon 09:14", up: host3, for: 2h }
  - { at: "Mon 09:17", mains_back: host2 }
ends: Mon 09:40
expect:
  - { at: "Mon 09:35", running: [101] }
  - { at_most: { moves: 1 }, of: [101] }
