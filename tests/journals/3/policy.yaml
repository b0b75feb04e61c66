timezone: Europe/Berlin
hosts:
  host1: { tier: low, watts: { off: 1, idle: 6, busy: 15 } }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 5m, min_off: 1m, after_on: back }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host4: { tier: high, mac: "a8:a1:59:00:00:04", wake: { proven: true }, min_on: 5m, min_off: 1m, before_off: [leave], after_on: [back] }
  host5: { tier: medium, mac: "a8:a1:59:00:00:05", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host6: { tier: medium, mac: "a8:a1:59:00:00:06", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host7: { tier: high, mac: "a8:a1:59:00:00:07", min_on: 5m, min_off: 1m, watts: { off: 2, idle: 48, busy: 210 } }
  host8: { tier: high, mac: "a8:a1:59:00:00:08", wake: { proven: true }, min_on: 5m, min_off: 1m, lease: 300d, knock: true }
  host9: { tier: high, mac: "a8:a1:59:00:00:09", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host10: { tier: medium, mac: "a8:a1:59:00:00:10", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host11: { tier: medium, mac: "a8:a1:59:00:00:11", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host12: { tier: medium, mac: "a8:a1:59:00:00:12", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host13: { tier: medium, mac: "a8:a1:59:00:00:13", wake: { proven: true }, min_on: 2m, min_off: 1m }
  host14: { tier: high, mac: "a8:a1:59:00:00:14", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host15: { tier: high, mac: "a8:a1:59:00:00:15", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host16: { tier: high, mac: "a8:a1:59:00:00:16", wake: { proven: true, by: [plug-host16, packet] }, watts: { from: plug-host16 } }
  filer: { tier: medium, mac: "a8:a1:59:00:00:17", wake: { proven: true }, watts: { off: 1, idle: 35, busy: 60 } }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: office }, prefer: [host13, host1], restart: true }
  - { match: { tag: studio }, prefer: [host13], otherwise: { hibernate: { else: shutdown } } }
  - { match: { tag: desk }, prefer: [host3] }
  - { match: { tag: lab }, prefer: [host4], otherwise: shutdown }
  - { match: { tag: games }, prefer: [host8], otherwise: shutdown, knock: true }
  - { match: { tag: chat }, prefer: [host9], otherwise: shutdown }
  - { match: { tag: runner }, prefer: [host10], otherwise: shutdown }
policies:
  - { name: office, hosts: [host13], run: [{ from: "30 5 * * *", for: 35m }, { from: "10 6 * * *", for: 35m }] }
  - { name: ci, hosts: [host10], when: "builds > 0" }
  - { name: overflow, hosts: [host11], when_full: { hosts: [host1], memory: 70%, for: 5m } }
  - { name: backups, hosts: [host12], for_backups: { storage: attic, before: 30m } }
  - { name: training, hosts: [host16], run: [{ from: "0 6 * * *", to: "0 20 * * *", for: 6h }], cheapest: price }
  - { name: sunday, hosts: [host2], run: [{ from: "0 9 * * Sun", for: 2h }] }
