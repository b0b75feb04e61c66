# The home for the pairs of keys, and what each key adds to it. HOST is the host that gets the key,
# OTHER is the second host that sleeps, and VMID is a free number.
home:
  home: stock
  guests: [{ vmid: 103, host: host1 }]
  settings:
    signals: { high: 1, low: 0, price: { "Mon 00:00": 0.3, "Mon 05:00": 0.1, "Mon 08:00": 0.3, "Mon 12:00": 0.3 } }
    hooks: { slow: { takes: 20m, within: 25m } }
  policy:
    timezone: UTC
    hosts:
      host1: { tier: low }
      host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
      host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
    policies:
      - { name: day, hosts: [host3], run: [{ from: "10:00", to: "14:00" }] }
      - { name: evening, hosts: [host2], run: [{ from: "19:00", to: "22:00" }] }
  begins: Mon 03:00
  ends: Wed 03:00
  expect: []

keys:
  min_on: { policy: { hosts: { HOST: { min_on: 5h } } } }
  min_off: { policy: { hosts: { HOST: { min_off: 4h } } } }
  ahead: { policy: { hosts: { HOST: { ahead: 1h } } } }
  quiet: { policy: { hosts: { HOST: { quiet: [{ from: "09:30", to: "11:00" }, { from: "13:00", to: "20:00" }] } } } }
  idle: { policy: { hosts: { HOST: { idle: { below: 5%, for: 30m } } } } }
  starts_a_day: { policy: { hosts: { HOST: { starts_a_day: 1 } } } }
  watts: { policy: { hosts: { HOST: { watts: 40 }, OTHER: { watts: 42 } } } }
  lease: { hosts: [{ name: HOST, state: "on" }], policy: { hosts: { HOST: { lease: 9h } } } }
  enforce: { policy: { hosts: { HOST: { enforce: true } } } }
  hooks: { policy: { hosts: { HOST: { before_off: slow, after_on: slow } } } }
  busy_while:
    events: [{ at: "Mon 03:00", check: { logins-HOST: idle } }]
    policy: { hosts: { HOST: { busy_while: [logins-HOST] } } }
  # What is due is known only once the host has been on.
  upkeep:
    hosts: [{ name: HOST, state: "on", certificate: { ends_in_days: 12 } }]
    policy: { hosts: { HOST: { upkeep: true } } }
  serves:
    storages: [{ name: nas-HOST, shared: true, kind: nfs, served_by: HOST, hosts: [host2, host3] }]
    policy: { hosts: { HOST: { serves: [{ storage: nas-HOST, busy_when: guests }] } } }
  voters: { policy: { quorum: { voters: [HOST] } } }
  run:
    policy:
      policies:
        - { name: more-HOST, hosts: [HOST], run: [{ from: "07:00", to: "07:30" }, { from: "15:30", to: "18:40" }] }
  for_backups:
    backups: [{ id: job-HOST, schedule: "23:30", storage: local, all: 1, lasts: 20m }]
    policy: { policies: [{ name: backups-HOST, hosts: [HOST], for_backups: { storage: local, before: 10m } }] }
  backup:
    guests: [{ vmid: VMID1, kind: ct, host: HOST, onboot: true, disks: [{ storage: local-lvm }] }]
    backups: [{ id: own-HOST, schedule: "01:30", storage: local, vmid: "VMID1", lasts: 10m }]
    policy: { guests: [{ match: { vmid: [VMID1] }, otherwise: shutdown }] }
  backup_server:
    storages: [{ name: store-HOST, shared: true, kind: nfs, content: backup, served_by: HOST }]
    backups: [{ id: to-HOST, schedule: "02:30", storage: store-HOST, vmid: "103", lasts: 10m }]
    policy: { hosts: { HOST: { serves: [{ storage: store-HOST, busy_when: backups }] } } }
  cheapest:
    policy: { policies: [{ name: cheap-HOST, hosts: [HOST], cheapest: price, run: [{ from: "04:00", to: "09:00", for: 150m }] }] }
  when:
    policy:
      policies:
        - { name: true-HOST, hosts: [HOST], when: "high > 0", run: [{ from: "00:00", to: "02:30" }] }
        - { name: false-HOST, hosts: [HOST], when: "low > 0", run: [{ from: "16:00", to: "17:00" }] }
  rest_when: { policy: { policies: [{ name: rest-HOST, hosts: [HOST], rest_when: "high > 0" }] } }
  when_full:
    policy: { policies: [{ name: full-HOST, hosts: [HOST], when_full: { hosts: [host1], memory: 80%, for: 5m } }] }
  guest_run:
    guests: [{ vmid: VMID, kind: vm, host: HOST, state: stopped, disks: [{ storage: local-lvm }] }]
    policy: { guests: [{ match: { vmid: [VMID] }, pinned: true, run: [{ from: "13:00", to: "15:00" }, { from: "21:00", to: "23:00" }] }] }
