# Loads that keep host2 on; never_idle.rs follows the remedy of each. The first event sets the idle load, and the first
# rule is that of guest 200.
base:
  home: pair
  hosts: [{ name: host2, state: off }]
  storages: [{ name: local-lvm, kind: lvmthin }]
  guests:
    - { vmid: 200, kind: vm, name: noisy, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
    - &music { vmid: 201, kind: ct, name: music, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
  policy:
    timezone: Europe/Berlin
    quorum: { qnetd: outside }
    hosts:
      host1: { tier: low }
      host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    guests: [&others { match: { any: true }, otherwise: shutdown, in_use: wait }]
    policies: [{ name: hours, hosts: [host2], run: [{ from: "22:30", to: "23:00" }] }]
  begins: Mon 22:00
  ends: Thu 06:00
  expect: [{ warned: [stays_on_daily], of: [host2] }]

cases:
  - name: an empty game server under a shared rule
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 18%, network: 12 kB/s } }]
    warning: stays_on_daily
    says:
      - guest 200 is never idle. Its lowest load is 18 % CPU and 12 kB/s, and it counts as busy from 10 % CPU
      - if that is real work, nothing needs changing
      - "`- { match: { vmid: [200] }, otherwise: \"shutdown\", in_use: { cpu: 27%, traffic: 50 kB/s } }`"
    real_use: { guest: 200, cpu: 50%, network: 12 kB/s }

  - name: a guest whose own rule has a threshold below its disk traffic
    story:
      policy:
        guests:
          - { match: { name: noisy }, otherwise: shutdown, pinned: true, in_use: { traffic: 100 kB/s, quiet_for: 10m } }
          - *others
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 4%, network: 40 kB/s, disk: 150 kB/s } }]
    warning: stays_on_daily
    says: [4 % CPU and 190 kB/s, replace the rule at, "pinned: true", quiet_for]
    # A job that only computes. The present rule would cut it off, because it has no `cpu`.
    real_use: { guest: 200, cpu: 80%, network: 40 kB/s, disk: 150 kB/s }

  - name: a guest that always seeds
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 200 kB/s } }]
      ends: Tue 06:00
      expect: [{ warned: [always_sends], of: [200] }]
    warning: always_sends
    says: [Its lowest load is 3 % CPU and 200 kB/s, "in_use: { cpu: 10%, traffic: 800 kB/s }"]
    real_use: { guest: 200, cpu: 3%, network: 4 MB/s }

  - name: a stream after quiet hours
    story:
      policy: { policies: [{ name: hours, hosts: [host2], run: [{ from: "19:00", to: "23:00" }] }] }
      begins: Mon 18:45
      events:
        - { at: "Mon 19:10", load: { guest: 200, cpu: 1%, network: 0 kB/s } }
        - { at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 900 kB/s } }
      ends: Tue 06:00
      expect: [{ warned: [always_sends], of: [200] }]
    warning: always_sends
    # A threshold above this load would cut off every later film.
    says: [nothing needs changing, no threshold can tell]

  - name: a cron job
    story:
      guests:
        - { vmid: 200, kind: vm, name: noisy, cores: 2, spikes: { every: 5m, for: 30s, cpu: 20% }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
        - *music
      events: [{ at: "Mon 22:35", load: { guest: 201, cpu: 1% } }]
    warning: stays_on_daily
    says: [short bursts, in_use.when, "in_use: ignore"]

  - name: a guest that takes all of its processors
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 95% } }]
    warning: stays_on_daily
    says: [Its lowest load is 95 % CPU, in_use.when, "in_use: ignore"]

  - name: the host itself
    story:
      policy: { hosts: { host2: { idle: { below: 10%, for: 30m } } } }
      events: [{ at: "Mon 22:35", load: { host: host2, cpu: 14% } }]
      ends: Thu 23:00
    warning: stays_on_daily
    says: [it is never idle itself, it counts as busy from 10 % CPU]
