# Loads that keep host2 on; never_idle.rs follows the remedy of each. The first event sets the idle load, and the first
# rule is that of guest 200. It has run quietly until then, so its history does not make that load its idle level.
base:
  home: pair
  hosts: [{ name: host2, state: off }]
  storages: [{ name: local-lvm, kind: lvmthin }]
  guests:
    - { vmid: 200, kind: vm, name: noisy, cores: 2, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
    - &music { vmid: 201, kind: ct, name: music, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
  policy:
    timezone: Europe/Berlin
    quorum: { qnetd: outside }
    hosts:
      host1: { tier: low }
      host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    guests: [&others { match: { any: true }, otherwise: shutdown }]
    policies: [{ name: hours, hosts: [host2], run: [{ from: "22:30", to: "23:00" }] }]
  begins: Mon 22:00
  ends: Wed 00:00
  # The sleep is first due on Monday at 23:00.
  expect: [{ from: "Tue 22:25", warned: [stays_on_daily], of: [host2] }]

cases:
  - name: a new steady load under a shared rule
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 13%, network: 2 kB/s, disk: 0 kB/s } }]
    warning: stays_on_daily
    says:
      - guest 200 is never idle. Even at its quietest it reaches 13 % CPU (busy from 10 %)
      - spot waits for about a week
      - spot learn 200
    learns: 1
    real_uses:
      - { guest: 200, cpu: 50%, network: 2 kB/s }
      # Music, a film, and an upload to the guest.
      - { guest: 200, cpu: 13%, network: 42 kB/s }
      - { guest: 200, cpu: 15%, network: 500 kB/s }
      - { guest: 200, cpu: 14%, network: 2 kB/s, disk: 2 MB/s }

  - name: a guest whose own rule has a threshold below its disk traffic
    story:
      policy:
        guests:
          - match: { name: noisy }
            otherwise: shutdown
            pinned: true
            in_use: { traffic: 100 kB/s, sent: 500 kbit/s, quiet_for: 10m }
          - *others
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 4%, network: 40 kB/s, disk: 150 kB/s } }]
    warning: stays_on_daily
    says:
      - 190 kB/s of network and disk traffic (busy from 100 kB/s)
      - "`spot learn` cannot help, because the policy sets the threshold"
      - replace the rule at
      - "pinned: true"
      - "in_use: { traffic: 760 kB/s, "
      - "sent: \"500 kbit/s\""
      - "quiet_for: \"10m\""
      - not for a download or upload that adds less than 570 kB/s
    pastes: 1
    real_uses: [{ guest: 200, cpu: 4%, network: 80 kB/s, disk: 150 kB/s }]

  - name: a guest that always seeds
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 200 kB/s } }]
    warning: stays_on_daily
    says:
      - 200 kB/s sent (busy from 30 kB/s)
      - if that is real work, nothing needs changing
    never_says: [a week]
    learns: 1
    real_uses: [{ guest: 200, cpu: 5%, network: 450 kB/s }]

  - name: a guest that always sends more than its own threshold
    story:
      policy:
        guests: [{ match: { name: noisy }, otherwise: shutdown, in_use: { cpu: ignore, sent: 20 kB/s } }, *others]
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 30%, network: 40 kB/s } }]
    warning: stays_on_daily
    says: ["in_use: { sent: 60 kB/s, cpu: \"ignore\" }"]
    never_says: [music]
    pastes: 1
    real_uses: [{ guest: 200, cpu: 30%, network: 80 kB/s }]

  - name: a stream that lasts a whole day
    story:
      policy: { policies: [{ name: hours, hosts: [host2], run: [{ from: "19:00", to: "23:00" }] }] }
      begins: Mon 18:45
      events:
        - { at: "Mon 19:10", load: { guest: 200, cpu: 1%, network: 0 kB/s } }
        - { at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 900 kB/s } }
    warning: stays_on_daily
    # After a whole day, this load cannot be told from noise. So the owner decides.
    says: [nothing needs changing, 900 kB/s sent]
    learns: 1

  - name: a guest that always receives
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 5 kB/s, received: 400 kB/s } }]
    warning: stays_on_daily
    says:
      - 400 kB/s received (busy from 200 kB/s)
    learns: 1
    real_uses: [{ guest: 200, cpu: 3%, received: 700 kB/s }]

  - name: a cron job above the threshold of its rule
    story:
      policy: { guests: [{ match: { name: noisy }, otherwise: shutdown, in_use: { cpu: 10% } }, *others] }
      guests:
        - { vmid: 200, kind: vm, name: noisy, cores: 2, spikes: { every: 5m, for: 40s, cpu: 28% }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
        - *music
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 1%, network: 0 kB/s } }]
    warning: stays_on_daily
    says: [28 % CPU in short peaks, "in_use: { cpu: 42% }"]
    pastes: 1
    real_uses: [{ guest: 200, cpu: 3%, network: 500 kB/s }]

  - name: a guest whose load wavers above the threshold of its rule
    story:
      policy: { guests: [{ match: { name: noisy }, otherwise: shutdown, in_use: { cpu: 10% } }, *others] }
      guests:
        - { vmid: 200, kind: vm, name: noisy, cores: 2, spikes: { every: 3m, for: 1m, cpu: 21% }, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
        - *music
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 11%, network: 0 kB/s } }]
    warning: stays_on_daily
    says: ["in_use: { cpu: 32% }"]
    pastes: 1
    real_uses: [{ guest: 200, cpu: 11%, network: 40 kB/s }]

  - name: a guest whose traffic comes in bursts
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 3%, network: 5 MB/s, disk: 5 MB/s, bursts: { every: 4m, for: 1m } } }]
    warning: stays_on_daily
    says:
      - "`spot learn` cannot help, because the load comes in bursts"
      - "in_use: { traffic: ignore, sent: ignore }"
    pastes: 1
    real_uses: [{ guest: 200, cpu: 50% }]

  - name: a guest that takes all of its processors
    story:
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 95%, network: 0 kB/s } }]
    warning: stays_on_daily
    says: [95 % CPU]
    learns: 1
    real_uses: [{ guest: 200, cpu: 95%, network: 40 kB/s }]

  - name: a guest whose only sign is beyond the reach of a use
    story:
      policy: { guests: [{ match: { name: noisy }, otherwise: shutdown, in_use: { cpu: 50%, traffic: ignore, sent: ignore } }, *others] }
      events: [{ at: "Mon 22:35", load: { guest: 200, cpu: 95% } }]
    warning: stays_on_daily
    says: [in_use.when, "in_use: ignore"]
    pastes: 1

  - name: three nodes of a cluster
    story:
      guests:
        - { vmid: 200, kind: vm, name: k3s-1, cores: 2, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
        - *music
        - { vmid: 202, kind: vm, name: k3s-2, cores: 8, habits: [{ from: "00:00", for: 24h, cpu: 18% }], host: host2, onboot: true, disks: [{ storage: local-lvm }] }
        - { vmid: 203, kind: vm, name: k3s-3, cores: 8, habits: [{ from: "00:00", for: 24h, cpu: 14%, network: 240 kB/s }], host: host2, onboot: true, disks: [{ storage: local-lvm }] }
      events:
        - { at: "Mon 22:35", load: { guest: 200, cpu: 13%, network: 0 kB/s } }
        - { at: "Tue 22:40", load: { guest: 201, cpu: 3%, network: 2 MB/s } }
    warning: stays_on_daily
    says:
      - because guest 200, guest 202 and guest 203 are never idle
      - "`spot why host2`"
    never_says: [guest 201]
    learns: 3
    real_uses: [{ guest: 200, cpu: 15%, network: 500 kB/s }]

  - name: a download that has ended, and a long film in the third night
    story:
      events:
        - { at: "Mon 22:35", load: { guest: 200, cpu: 4%, network: 10 MB/s } }
        - { at: "Wed 22:35", load: { guest: 200, cpu: 1%, network: 0 kB/s } }
        - { at: "Wed 22:40", load: { guest: 201, cpu: 3%, network: 2 MB/s } }
      ends: Thu 06:00
    warning: stays_on_daily
    says: [because guest 200 kept it busy]
    never_says: [never idle]

  - name: a download that ends after the third night
    story:
      policy: { policies: [{ name: hours, hosts: [host2], run: [{ from: "18:00", to: "23:00" }] }] }
      events:
        - { at: "Mon 22:35", load: { guest: 200, cpu: 4%, network: 10 MB/s } }
        - { at: "Thu 18:30", load: { guest: 200, cpu: 1%, network: 0 kB/s } }
      ends: Thu 21:00
    warning: stays_on_daily
    says: [because guest 200 kept it busy]
    never_says: [never idle]

  - name: four containers with a short job every hour
    story:
      guests:
        - { vmid: 200, kind: ct, name: a, spikes: { every: 1h, for: 3m }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
        - { vmid: 201, kind: ct, name: b, spikes: { every: 1h, for: 3m, offset: 15m }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
        - { vmid: 202, kind: ct, name: c, spikes: { every: 1h, for: 3m, offset: 30m }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
        - { vmid: 203, kind: ct, name: d, spikes: { every: 1h, for: 3m, offset: 45m }, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
      events: []
      # No single use lasts a day, so three sleeps must be missed.
      ends: Thu 23:00
    warning: stays_on_daily
    says: [for guest 200, for guest 201, for guest 202, for guest 203]
    never_says: [never idle, for hours]

  - name: the host itself
    story:
      policy: { hosts: { host2: { idle: { below: 10%, for: 30m } } } }
      events: [{ at: "Mon 22:35", load: { host: host2, cpu: 14% } }]
      ends: Thu 23:00
    warning: stays_on_daily
    says: [host2 is never idle itself, (busy from 10 %)]
    pastes: 1
