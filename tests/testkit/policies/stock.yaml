# A cluster as it was installed. host3 takes the vote for its window, and host2 sleeps meanwhile.
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m, min_on: 5m, min_off: 2m, boot_within: 5m }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m, min_on: 5m, min_off: 2m, boot_within: 5m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: desktop }, local_disks: move, prefer: [host3, host2, host1] }
  - { match: { tag: build }, local_disks: move, prefer: [host2, host1], restart: true }
policies:
  - { name: early, hosts: [host2], run: [{ from: "35 0,7 * * *", for: 25m }] }
  - { name: render, hosts: [host3], run: [{ from: "5 1,8 * * *", for: 130m }] }
