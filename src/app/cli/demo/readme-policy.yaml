timezone: Europe/Berlin
hosts:
  host1: { tier: low, watts: 8 }                                 # always on, with three votes in corosync.conf
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 35 }   # on in the evenings
  host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 85 }     # on after `spot up host3`
guests:
  - { match: { name: minecraft }, prefer: [host2, host1], otherwise: shutdown }   # migrates if it has a replica
  - { match: { any: true }, otherwise: shutdown }                                 # stops and starts with its host
policies:
  - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
