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
  host17: { tier: high, mac: "a8:a1:59:00:00:19", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host18: { tier: high, mac: "a8:a1:59:00:00:20", wake: { proven: true }, min_on: 5m, min_off: 1m, upkeep: true }
  host19: { tier: high, mac: "a8:a1:59:00:00:21", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host20: { tier: high, mac: "a8:a1:59:00:00:22", wake: { proven: true, interface: vmbr9, password: { credential: secure-on } }, min_on: 5m, min_off: 1m }
  host21: { tier: high, mac: "a8:a1:59:00:00:23", wake: { proven: true }, min_on: 5m, min_off: 1m }
  host22: { tier: high, mac: "a8:a1:59:00:00:24", wake: { proven: true }, min_on: 5m, min_off: 1m, inhibit: { backups: false } }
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
  - { match: { vmid: 218 }, prefer: [host13], otherwise: shutdown, in_use: ignore }
  - { match: { vmid: 219 }, prefer: [host17], otherwise: shutdown }
  - { match: { vmid: 220 }, prefer: [host17], otherwise: shutdown, needs: [shares], in_use: { when: "streams > 0", at_most: 8h } }
  - { match: { vmid: 221 }, prefer: [host19], otherwise: shutdown }
  - { match: { vmid: [222, 223] }, prefer: [host3], otherwise: shutdown }
  - { match: { vmid: [224, 225, 226] }, prefer: [host22], otherwise: shutdown }
  - { match: { vmid: 227 }, prefer: [host12], otherwise: { hibernate: { else: shutdown } } }
  - { match: { vmid: [228, 229] }, prefer: [host22], otherwise: { hibernate: { else: shutdown } } }
  - { match: { vmid: 230 }, prefer: [host18, host10], otherwise: shutdown }
  - { match: { vmid: 231 }, prefer: [host3, host10], otherwise: shutdown }
  - { match: { vmid: 232 }, prefer: [host18, host13], otherwise: shutdown }
  - { match: { vmid: 233 }, pinned: true }
  - { match: { vmid: [234, 235, 236, 237] }, otherwise: shutdown }
policies:
  - { name: office, hosts: [host13], run: [{ from: "30 5 * * *", for: 35m }, { from: "10 6 * * *", for: 35m }] }
  - { name: ci, hosts: [host10], when: "builds > 0" }
  - { name: overflow, hosts: [host11], when_full: { hosts: [host1], memory: 70%, for: 5m } }
  - { name: backups, hosts: [host12], for_backups: { storage: attic, before: 30m } }
  - { name: training, hosts: [host16], run: [{ from: "0 6 * * *", to: "0 20 * * *", for: 6h }], cheapest: price }
  - { name: news, hosts: [host17], run: [{ from: "0 7 * * *", for: 30m }] }
  - { name: early, hosts: [host18, host20], run: [{ from: "Mon 05:20", for: 25m }] }
  - { name: hobby, hosts: [host19], run: [{ from: "Mon 07:00", for: 30m }] }
  - { name: monday, hosts: [host21], run: [{ from: "Mon 06:00", for: 14h }] }
accept: [{ problem: scrub_overdue, of: host18 }]
