# One case for each block whose remedy names a command of spot or a line of policy; carry_out.rs
# plays them. A line for a guest goes into the first rule under `guests`. `null` takes a key of the
# base away.

# host2 is on, and has no reason to be on after 08:00.
base:
  home: reference
  policy:
    timezone: Europe/Berlin
    hosts:
      host1: { tier: low }
      host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true }
      host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    policies:
      - &night { name: night, hosts: [host2], run: [{ from: "0 4 * * *", for: 4h }] }
  begins: Mon 07:57
  events: []
  ends: Mon 08:15

cases:
  # A host stays off.
  blocked quiet:
    at: Mon 08:05
    then: { on: [host3] }
    story:
      policy:
        hosts: { host3: { quiet: [{ from: "0 7 * * *", for: 3h }] } }
        policies: [&day { name: day, hosts: [host3], run: [{ from: "0 7 * * *", for: 8h }] }]
  blocked host_frozen/off:
    at: Mon 08:05
    then: { on: [host3] }
    story:
      policy: { policies: [*day] }
      events: [{ at: Mon 07:57, freeze: host3 }]
  blocked min_off:
    at: Mon 08:07
    then: { on: [host2] }
    story:
      begins: Mon 07:40
      settings: { signals: { builds: 0 } }
      policy:
        hosts: { host2: { min_off: 1h } }
        policies: [*night, { name: builds, hosts: [host2], when: "builds > 0" }]
      events: [{ at: Mon 08:05, signal: { builds: 1 } }]
  blocked shut_by_hand/lately:
    at: Mon 08:02
    then: { on: [host2] }
    except_after: { drain: { off: [host2] } }
    story:
      policy:
        hosts: { host2: { enforce: false } }
        policies: [&long { name: long, hosts: [host2], run: [{ from: "0 4 * * *", for: 8h }] }]
      events: [{ at: Mon 07:59, press: host2 }]
  blocked shut_by_hand:
    at: Mon 08:17
    then: { on: [host2] }
    except_after: { drain: { off: [host2] } }
    story:
      policy: { hosts: { host2: { enforce: false } }, policies: [*long] }
      events: [{ at: Mon 07:59, press: host2 }]
      ends: Mon 08:23
  blocked off_while_emptied:
    at: Mon 08:05
    then: { off: [host3] }
    story:
      policy: { hosts: { host2: { enforce: false } }, policies: [*long] }
      events: [{ at: Mon 07:58, drain: host2 }, { at: Mon 08:00, press: host2 }]
  blocked wake_failing:
    at: Mon 08:02
    then: { on: [host3] }
    story:
      hosts: [{ name: host3, boot_seconds: 45 }]
      policy: { hosts: { host3: { boot_within: 2m } }, policies: [*day] }
      events:
        - { at: Mon 07:57, change_mac: { host: host3, mac: "a8:a1:59:00:00:33" } }
        - { at: Mon 08:01:50, change_mac: { host: host3, mac: "a8:a1:59:00:00:03" } }
      ends: Mon 08:03:30
  blocked host_missing:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      events: [{ at: Mon 08:00:01, cut: host2 }, { at: Mon 08:01, mains_back: host2 }]
  blocked host_missing/drained:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      policy: { policies: [*long] }
      events: [{ at: Mon 07:58, drain: host2 }, { at: Mon 08:01, cut: host2 }, { at: Mon 08:02, mains_back: host2 }]
  blocked off_on_battery:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      settings: { signals: { mains: online } }
      policy:
        policies: [*long, { name: ups, hosts: [host2], rest_when: { is: "mains = battery", for: 1h } }]
      events: [{ at: Mon 07:58, signal: { mains: battery } }, { at: Mon 08:01, press: host2 }]
  blocked off_on_battery/waits:
    at: Mon 08:05
    then: { on: [host3] }
    story:
      settings: { signals: { mains: online } }
      policy:
        policies:
          - { name: late, hosts: [host3], run: [{ from: "4 8 * * *", for: 4h }] }
          - { name: ups, hosts: [host3], rest_when: { is: "mains = battery", for: 1h } }
      events: [{ at: Mon 07:58, signal: { mains: battery } }]
  blocked rescue_told:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      home: equals
      hosts: [{ name: host2, state: off }, { name: host3, state: off }]
      policy: { quorum: { rescue: tell }, policies: [] }
  blocked rescue_impossible/by_hand:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      hosts: [{ name: host1, votes: 1 }, { name: host3, votes: 0 }]
      policy: { hosts: { host2: { enforce: false } }, policies: [*long] }
      events: [{ at: Mon 08:00, press: host2 }]
  blocked rescue_impossible/frozen:
    at: Mon 08:05
    then: { on: [host2] }
    story:
      hosts: [{ name: host1, votes: 1 }, { name: host3, votes: 0 }]
      policy: { hosts: { host2: { enforce: false } }, policies: [*long] }
      events: [{ at: Mon 07:58, freeze: host2 }, { at: Mon 08:00:01, cut: host2 }, { at: Mon 08:01, mains_back: host2 }]
  blocked host_missing/standalone:
    at: Mon 08:05
    then: { on: [host1] }
    story:
      home: single
      policy:
        hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01", enforce: true }, host2: null, host3: null }
        policies: [{ name: long, hosts: [host1], run: [{ from: "0 4 * * *", for: 8h }] }]
      events: [{ at: Mon 08:00, cut: host1 }, { at: Mon 08:01, mains_back: host1 }]
  blocked starts_a_day:
    at: Mon 09:05
    then: { on: [host3] }
    story:
      guests: [{ vmid: 130, kind: vm, host: host1, memory_mib: 15360, disks: [{ storage: nas }] }]
      policy:
        hosts: { host3: { starts_a_day: 1 } }
        policies: [{ name: help, hosts: [host3], when_full: { hosts: [host1], memory: 85% } }]
      events:
        - { at: Mon 08:20, load: { guest: 130, memory: 20% } }
        - { at: Mon 08:25, down: host3, for: 20m, yes: true }
        - { at: Mon 08:50, load: { guest: 130, memory: 100% } }
      ends: Mon 09:12
  blocked frozen_unknown:
    at: Mon 08:05
    then: { off: [host2] }
    journal: [{ entry: frozen, host: old, by: owner }]
    story:
      policy: { hosts: { old: { tier: high, mac: "a8:a1:59:00:00:04" } } }
      events:
        - { at: Mon 07:59, policy: { hosts: { host1: { tier: low }, host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true } } } }

  # A host stays on.
  blocked host_frozen:
    at: Mon 08:05
    then: &off { off: [host2] }
    story:
      events: [{ at: Mon 07:58, freeze: host2 }]
  blocked drained_long:
    at: Tue 08:05
    then: *off
    story:
      events: [{ at: Mon 07:58, drain: host2 }]
      ends: Tue 08:15
  blocked min_on:
    at: Mon 08:07
    then: { off: [host3] }
    story:
      policy: { hosts: { host3: { min_on: 2h } } }
      events: [{ at: Mon 07:57, up: host3, for: 5m }]
  blocked power_offs_an_hour:
    at: Mon 08:57
    then: { off: [host3] }
    story:
      policy: { hosts: { host3: { min_on: 1m } } }
      events:
        - { at: Mon 08:00, up: host3, for: 3m }
        - { at: Mon 08:07, up: host3, for: 3m }
        - { at: Mon 08:14, up: host3, for: 3m }
        - { at: Mon 08:21, up: host3, for: 3m }
        - { at: Mon 08:28, up: host3, for: 3m }
        - { at: Mon 08:35, up: host3, for: 3m }
        - { at: Mon 08:42, up: host3, for: 3m }
        - { at: Mon 08:49, up: host3, for: 3m }
      ends: Mon 09:05
  blocked unproven:
    at: Mon 08:05
    then: *off
    story:
      policy: { hosts: { host2: { wake: { proven: false }, min_on: 1m } } }
      ends: Mon 08:20
  blocked backup_running:
    at: Mon 08:05
    then: { off: [host3] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host2, state: stopped, disks: [{ storage: nas }] }]
      events: [{ at: Mon 07:58, backup: { host: host2, guests: [130], for: 1h } }]
  blocked backup_soon:
    at: Mon 08:05
    then: *off
    story:
      guests: [&office { vmid: 130, kind: vm, host: host2, memory_mib: 512, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130" }]
  causes remedy/backup_upkeep:
    at: Mon 08:05
    then: { on: [host3], backed_up: [130] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy: { hosts: { host3: { upkeep: false } } }
      ends: Mon 08:28
  blocked backup_missed/repeated:
    at: Mon 08:05
    then: { on: [host3], backed_up: [130] }
    story:
      machines: [{ name: backup, kind: pbs, mac: "a8:a1:59:00:00:07" }]
      storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: pbs, vmid: "130", repeat-missed: 1, lasts: 1m }]
      policy:
        hosts: { host3: { upkeep: false }, backup: { tier: medium, mac: "a8:a1:59:00:00:07" } }
        policies:
          - { name: mornings, hosts: [backup], run: [{ from: "07:00", to: "09:00" }] }
          - { name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
      ends: Mon 08:28
  blocked backup_missed/disks:
    at: Mon 08:10
    then: { on: [host2], backed_up: [130] }
    story:
      storages: [{ name: san, kind: iscsi, shared: true, served_by: host2 }]
      guests: [{ vmid: 130, kind: vm, host: host1, state: stopped, disks: [{ storage: san }] }]
      backups: [{ id: morning, schedule: "08:55", storage: nas, vmid: "130", lasts: 1m }]
      policy: { hosts: { host2: { upkeep: false } } }
      ends: Mon 08:58
  blocked backup_held_off/paused:
    at: Mon 08:05
    then: { backed_up: [130] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas } }]
      events: [{ at: Mon 07:58, down: host3, for: 2h }]
      ends: Mon 08:28
  blocked backup_held_off/rested:
    at: Mon 08:05
    then: { backed_up: [130] }
    story:
      settings: { signals: { price: 0.2 } }
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas }, rest_when: "price > 0.5" }]
      events: [{ at: Mon 07:58, signal: { price: 0.9 } }]
      ends: Mon 08:28
  blocked backup_held_off/frozen:
    at: Mon 08:05
    then: { backed_up: [130] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas } }]
      events: [{ at: Mon 07:58, freeze: host3 }]
      ends: Mon 08:28
  blocked backup_held_off/drained:
    at: Mon 08:05
    then: { backed_up: [130] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas } }]
      events: [{ at: Mon 07:58, drain: host3 }]
      ends: Mon 08:28
  blocked backup_held_off/stopped:
    at: Mon 08:20
    then: { running: [130] }
    story:
      storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by_guest: 130 }]
      guests: [{ vmid: 130, kind: ct, host: host2, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:45", storage: pbs, vmid: "100", lasts: 1m }]
      policy:
        guests: [{ match: { vmid: [130] }, otherwise: shutdown, serves: pbs }]
        policies: [*night, { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 50m } }]
      events: [{ at: Mon 08:01, stop_guest: 130 }]
      ends: Mon 08:28
  blocked backup_held_off/server:
    at: Mon 08:05
    then: { backed_up: [100] }
    story:
      storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by_guest: 130 }]
      guests: [{ vmid: 130, kind: ct, host: host2, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: pbs, vmid: "100", lasts: 1m }]
      policy:
        guests: [{ match: { vmid: [130] }, otherwise: shutdown, serves: pbs }]
        policies: [*night, { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 10m } }]
      events: [{ at: Mon 07:58, drain: host2, yes: true }]
      ends: Mon 08:28
  blocked backup_failed:
    at: Mon 08:30
    then: { on: [host3] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas } }]
      events: [{ at: Mon 07:58, down: host3, for: 2h }]
      ends: Mon 08:40
  blocked backup_failed/drained:
    at: Mon 08:30
    then: { on: [host3] }
    story:
      guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
      backups: [{ id: morning, schedule: "08:25", storage: nas, vmid: "130", lasts: 1m }]
      policy:
        policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas } }]
      events: [{ at: Mon 07:58, drain: host3 }]
      ends: Mon 08:40
  blocked backup_missed/disabled:
    at: Mon 08:05
    then: { backed_up: [100] }
    commands:
      pvesm set pbs --disable 0: { disable_storage: { storage: pbs, disabled: false } }
    story:
      storages: [{ name: pbs, kind: pbs, content: backup, shared: true, disabled: true }]
      backups: [{ id: morning, schedule: "08:25", storage: pbs, vmid: "100", lasts: 1m }]
      ends: Mon 09:15
  blocked replication_running:
    at: Mon 08:05
    then: *off
    story:
      storages: [{ name: zfs, kind: zfspool, shared: false }]
      guests: [{ vmid: 130, kind: vm, host: host1, disks: [{ storage: zfs }], replicated_to: [host2] }]
      events: [{ at: Mon 07:58, replicate: { guest: 130, to: host2, for: 1h } }]
  blocked task_running:
    at: Mon 08:05
    then: *off
    story:
      events: [{ at: Mon 07:58, task: { host: host2, kind: imgcopy, for: 1h } }]
  blocked task_running/login:
    at: Mon 08:05
    then: *off
    story:
      begins: Mon 07:40
      events: [{ at: Mon 07:57, login: host2 }]
  blocked task_running/traffic:
    at: Mon 08:05
    then: *off
    story:
      begins: Mon 07:40
      events: [{ at: Mon 07:41, load: { host: host2, network: 2 MB/s } }]
  blocked zfs_scan:
    at: Mon 08:05
    then: *off
    story:
      hosts: [{ name: host2, pools: [{ name: tank }] }]
      events: [{ at: Mon 07:58, zpool: { host: host2, does: resilver } }]
  blocked ceph:
    at: Mon 08:05
    then: *off
    story:
      hosts: &ceph [{ name: host1, ceph: [mon, "0"] }, { name: host2, ceph: [mon, "1"] }]
      events: [{ at: Mon 07:58, ceph_needed: true }]
  blocked ceph/flag:
    at: Mon 08:05
    then: *off
    commands: { ceph osd set-group noout host2: { noout_for: host2 } }
    story: { hosts: *ceph }
  blocked ceph_recovery:
    at: Mon 08:05
    then: *off
    story:
      hosts: *ceph
      noout: true
      events: [{ at: Mon 07:58, ceph_recovers: true }]
  blocked ha/armed:
    at: Mon 08:03
    then: *off
    story:
      begins: Mon 07:40
      guests: [{ vmid: 130, kind: vm, host: host2, memory_mib: 512, ha: started, disks: [{ storage: nas }] }]
      ends: Mon 08:08
  blocked maintenance:
    at: Mon 08:05
    then: *off
    commands:
      node-maintenance disable host2: { maintenance: { host: host2, on: false } }
    story:
      events: [{ at: Mon 07:58, maintenance: { host: host2, on: true } }]
  blocked spot_stay:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: vm, host: host2, tags: [spot-stay], disks: [{ storage: nas }] }]
  machines unwatched:
    at: Mon 08:05
    then: { off: [studio] }
    story:
      machines: [{ name: studio, mac: "a8:a1:59:00:00:09" }]
      policy:
        hosts: { studio: { tier: high, mac: "a8:a1:59:00:00:09", enforce: true } }
        policies: [{ name: night, hosts: [host2, studio], run: [{ from: "0 4 * * *", for: 4h }] }]
  machines backup_missed:
    at: Mon 08:05
    then: { backed_up: [100] }
    story:
      machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }]
      storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
      backups: [{ id: morning, schedule: "08:25", storage: pbs, vmid: "100", lasts: 1m }]
      policy:
        hosts:
          backup: { tier: medium, mac: "a8:a1:59:00:00:07", upkeep: false }
      ends: Mon 08:28
  blocked unproven/unsupported:
    at: Mon 08:05
    then: *off
    story:
      begins: Mon 06:55
      hosts: [{ name: host2, version: "9.2.11" }]
      policy:
        hosts: { host2: { min_on: 1m } }
        policies: [{ name: twice, hosts: [host2], run: [{ from: "06:00", for: 1h }, { from: "07:45", for: 15m }] }]
      events: [{ at: Mon 07:50, ethtool: { host: host2, wol: unshown, for_good: true } }]
      ends: Mon 08:25
  blocked unproven/lost:
    at: Mon 08:35
    then: { off: [host3] }
    story:
      hosts: [{ name: host3, boot_seconds: 45 }]
      policy:
        hosts: { host3: { boot_within: 2m, min_on: 1m, enforce: true } }
        policies: [{ name: short, hosts: [host3], run: [{ from: "0 7 * * *", for: 70m }] }]
      events:
        - { at: Mon 07:57, change_mac: { host: host3, mac: "a8:a1:59:00:00:33" } }
        - { at: Mon 08:10, change_mac: { host: host3, mac: "a8:a1:59:00:00:03" } }
        - { at: Mon 08:30, press: host3 }
      ends: Mon 09:10
  blocked unproven/late:
    at: Mon 08:25
    then: { off: [host3] }
    story:
      policy:
        hosts: { host3: { min_on: 1m, enforce: true } }
        policies: [{ name: short, hosts: [host3], run: [{ from: "0 7 * * *", for: 80m }] }]
      events: [{ at: Mon 07:57, boot_slow: { host: host3, by: 10m } }]
      ends: Mon 08:55
  machines host_missing:
    at: Mon 08:12
    then: { on: [filer] }
    story:
      machines: [{ name: filer, mac: "a8:a1:59:00:00:08", boot_seconds: 40 }]
      storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, hosts: [host2] }]
      guests: [{ vmid: 130, kind: vm, host: host2, disks: [{ storage: tank }] }]
      policy:
        hosts:
          filer: { tier: medium, mac: "a8:a1:59:00:00:08", enforce: true, serves: [{ storage: tank, busy_when: guests }] }
        guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
      events: [{ at: Mon 07:59, cut: filer }, { at: Mon 08:11, mains_back: filer }]
      ends: Mon 08:20
  machines no_device_server/unknown:
    at: Mon 08:12
    then: { off: [studio] }
    story:
      home: pair
      machines: [{ name: studio, state: off, mac: "a8:a1:59:00:00:09" }]
      policy: { hosts: { studio: { tier: high, mac: "a8:a1:59:00:00:09", min_on: 1m } } }
      events: [{ at: Mon 07:58, up: studio, for: 10m }]
      ends: Mon 08:20
  machines no_device_server:
    at: Mon 08:12
    then: { on: [filer] }
    story:
      machines: [{ name: filer, mac: "a8:a1:59:00:00:08" }]
      hosts: [{ name: host1, votes: 2 }]
      qdevice: { algorithm: ffsplit, votes: 1, server: filer }
      policy:
        quorum: { qnetd: outside }
        hosts: { filer: { tier: medium, mac: "a8:a1:59:00:00:08", min_on: 1m } }
      events: [{ at: Mon 07:58, down: filer }]
      ends: Mon 08:20
  machines stop_failing:
    at: Mon 08:03
    then: { off: [studio] }
    story:
      machines: [{ name: studio, mac: "a8:a1:59:00:00:09", refuses_shutdown: true }]
      policy: { hosts: { studio: { tier: high, mac: "a8:a1:59:00:00:09" } } }
      events: [{ at: Mon 08:00, down: studio }, { at: Mon 08:02, allow_shutdown: studio }]
      ends: Mon 08:08
  blocked hook_failed:
    at: Mon 08:02
    then: *off
    story:
      begins: Mon 07:40
      settings: { hooks: { prepare: { takes: 5s } } }
      policy: { hosts: { host2: { before_off: prepare } } }
      events:
        - { at: Mon 07:58, hook_fails: { hook: prepare, output: busy } }
        - { at: Mon 08:01, hook_works: prepare }
      ends: Mon 08:04
  blocked hook_failed/after_on:
    at: Mon 08:50
    then: { on: [host3] }
    story:
      settings: { hooks: { unlock: { takes: 5s } } }
      policy: { hosts: { host3: { after_on: unlock } }, policies: [*day] }
      events:
        - { at: Mon 07:57, hook_fails: { hook: unlock, output: busy } }
        - { at: Mon 08:48, hook_works: unlock }
      ends: Mon 08:53
  blocked rest_in_vain:
    at: Mon 08:22
    then: *off
    story:
      begins: Mon 07:40
      guests: [*office]
      policy: &stops { guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }] }
      events: [{ at: "Mon 08:00:05", task: { host: host2, kind: aptupdate, for: 21m } }]
      ends: Mon 08:24:30
  blocked ha:
    at: Mon 08:05
    then: *off
    commands: &ignore
      ha-manager set vm:130 --state ignored: { ha_state: { guest: 130, state: ignored } }
    story:
      guests: [&stopped { vmid: 130, kind: vm, host: host2, state: stopped, memory_mib: 512, ha: started, disks: [{ storage: nas }] }]
      ends: Mon 08:30
  blocked ha/stopped:
    at: Mon 08:05
    then: *off
    commands: *ignore
    story:
      storages: [{ name: zfs, kind: zfspool }]
      guests: [{ vmid: 130, kind: vm, host: host2, ha: started, disks: [{ storage: zfs }] }]
      events: [{ at: Mon 07:58, stop_guest: 130 }]
      ends: Mon 08:30
  blocked ha/disarmed:
    at: Mon 08:05
    then: *off
    story:
      guests: [*stopped]
      events: [{ at: Mon 07:58, arm_ha: false }]
  blocked pool_exchange:
    at: Mon 08:04
    then: { on: [host3], running: { 401: host3 } }
    story:
      begins: Mon 05:30
      hosts: [{ name: host3, state: on }]
      guests: [{ vmid: 401, kind: vm, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }]
      policy:
        hosts: { host3: { enforce: true } }
        policies:
          - { name: early, hosts: [host2], run: [{ from: "0 4 * * *", to: "45 5 * * *" }] }
          - { name: night, hosts: [host3], run: [{ from: "0 4 * * *", for: 4h }] }
      ends: Mon 08:04:45
  refusals qnetd/unsaid:
    at: Mon 08:00:20
    then: { stopped: [130] }
    story:
      begins: Mon 07:40
      hosts: [{ name: host3, state: on }]
      qdevice: { algorithm: lms, votes: 2 }
      guests: [{ vmid: 130, kind: vm, host: host1, memory_mib: 512, disks: [{ storage: nas }] }]
      policy:
        guests: [{ match: { vmid: [130] }, prefer: [host1], run: [{ from: "0 4 * * *", for: 4h }] }]
        policies: [*long]
      # Without an answer, host3 counts as shutting down for two minutes.
      events:
        - { at: Mon 07:58, answers: { path: /nodes/host3/status, method: POST, how: hang } }
        - { at: Mon 07:59:30, down: host3 }
      ends: Mon 08:01:30
  refusals qnetd/interrupted:
    at: Mon 08:00:30
    then: *off
    story:
      begins: Mon 07:40
      hosts: [{ name: host1, votes: 1 }, { name: host3, state: on }]
      qdevice: { algorithm: lms, votes: 2 }
      guests: [{ vmid: 130, kind: vm, host: host1, memory_mib: 512, shutdown_seconds: 170, disks: [{ storage: nas }] }]
      policy:
        guests: [{ match: { vmid: [130] }, prefer: [host1], run: [{ from: "0 4 * * *", to: "59 7 * * *" }] }]
        policies: [*night, *day]
      ends: Mon 08:01:45

  # A guest keeps its host on.
  blocked obstacle/no_restart:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: ct, host: host2, disks: [{ storage: nas }] }]
      policy: &rule { guests: [{ match: { vmid: [130] }, prefer: [host2, host1] }] }
  blocked obstacle/device:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: vm, host: host2, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }]
      policy: *rule
  blocked obstacle/processor:
    at: Mon 08:05
    then: *off
    story:
      hosts: [{ name: host2, processor: { model: Other, vendor: AuthenticAMD, flags: "fpu vme de pse tsc msr avx2" } }]
      guests: [{ vmid: 130, kind: vm, host: host2, config: { cpu: host }, disks: [{ storage: nas }] }]
      policy: *rule
      events: [{ at: Mon 08:00, down: host2, yes: true }]
  blocked obstacle/bridge:
    at: Mon 08:05
    then: *off
    story:
      hosts: [{ name: host2, bridges: [vmbr1] }]
      guests: [{ vmid: 130, kind: ct, host: host2, config: { net0: "name=eth0,bridge=vmbr1" }, disks: [{ storage: nas }] }]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2, host1], restart: true }] }
      events: [{ at: Mon 08:00, down: host2, yes: true }]
  blocked obstacle/architecture:
    at: Mon 08:05
    then: *off
    story:
      hosts: [{ name: host2, architecture: aarch64 }]
      guests: [{ vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }] }]
      policy: *rule
  blocked obstacle/disk:
    at: Mon 08:05
    then: *off
    story:
      storages: &zfs [{ name: zfs, shared: false, kind: zfspool }]
      guests: &local
        - { vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }], config: { scsi1: "zfs:vm-130-disk-1,size=1G" } }
      policy: *rule
  blocked obstacle/disk_stays:
    at: Mon 08:05
    then: *off
    story:
      storages: *zfs
      guests: *local
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2, host1], local_disks: stay }] }
  blocked obstacle/disk_file:
    at: Mon 08:05
    then: *off
    story:
      storages: [{ name: files, shared: false, kind: dir }]
      guests:
        - { vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }], config: { scsi1: "files:130/vm-130-disk-1.qcow2,size=1G" } }
      policy: *rule
  blocked obstacle/unused:
    at: Mon 08:05
    then: *off
    story:
      storages: *zfs
      guests:
        - { vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }], config: { unused0: "zfs:vm-130-disk-1" } }
      policy: *rule
  blocked obstacle/mount:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: ct, host: host2, disks: [{ storage: nas }], config: { mp0: "/srv/media,mp=/media" } }]
      policy: &restarts { guests: [{ match: { vmid: [130] }, prefer: [host2, host1], restart: true }] }
  blocked obstacle/storage:
    at: Mon 08:05
    then: *off
    story:
      storages: [{ name: san, shared: false, kind: iscsi }]
      guests: [{ vmid: 130, kind: vm, host: host2, disks: [{ storage: san, gib: 1 }] }]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2, host1], local_disks: move }] }
  blocked obstacle/qnetd_maybe:
    at: Mon 08:05
    then: *off
    story:
      home: pair
      guests: [*office]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }] }
  causes remedy/stop:
    at: Mon 08:05
    then: *off
    story:
      guests: [*office]
      policy: { guests: [{ match: { vmid: [130] }, pinned: true }] }
  causes remedy/or_shutdown:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: vm, host: host2, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }]
      policy: *rule
  causes remedy/stop_now:
    at: Mon 08:15
    then: *off
    story:
      begins: Mon 07:40
      guests: [*office]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }] }
      events: [{ at: Mon 07:58, hibernation_fails: 130 }]
      ends: Mon 08:20
  blocked obstacle/disarmed:
    at: Mon 08:05
    then: *off
    commands: { ha-manager crm-command arm-ha: { arm_ha: true } }
    story:
      guests: [{ vmid: 130, kind: vm, host: host2, memory_mib: 512, ha: started, disks: [{ storage: nas }] }]
      events: [{ at: Mon 07:58, arm_ha: false }]
      ends: Mon 08:25
  causes remedy/ha:
    at: Mon 08:05
    then: *off
    story:
      guests: [{ vmid: 130, kind: vm, host: host2, memory_mib: 512, ha: started, disks: [{ storage: nas }] }]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }] }
      ends: Mon 08:25
  causes remedy/another_host:
    at: Mon 08:05
    then: { running: { 401: host3 } }
    commands: { spot up HOST: { up: host3 } }
    story:
      guests: [{ vmid: 401, kind: vm, host: host2, memory_mib: 20480, disks: [{ storage: nas }] }]
      events: [{ at: Mon 08:00, drain: host2 }]
      ends: Mon 08:15

  # A guest does not run where it should.
  blocked guest_off:
    at: Mon 08:05
    then: { running: [101] }
    story:
      events: [{ at: Mon 08:00, stop_guest: 101 }]
  blocked guest_cannot_come/short:
    at: Mon 08:05
    then: { running: { 101: host3 } }
    story:
      policy:
        guests: [{ match: { vmid: [101] }, prefer: [host3, host1] }]
        policies: [{ name: short, hosts: [host3], run: [{ from: "0 8 * * *", for: 20m }] }]
  blocked knock_unread:
    at: Mon 08:05
    then: { on: [host3] }
    story:
      guests: [{ vmid: 160, kind: vm, host: host3, state: stopped, disks: [{ storage: nas }] }]
      events:
        - { at: Mon 07:58, policy: { guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, knock: true }] } }
  causes remedy/down:
    at: Mon 08:07
    then: { running: { 130: host1 } }
    story:
      begins: Mon 07:45
      guests: [{ vmid: 130, kind: ct, host: host2, disks: [{ storage: nas }] }]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2, host1], restart: true }] }
      events: [{ at: Mon 07:58, migration_aborted: 130 }]
  causes remedy/resume:
    at: Mon 08:10
    then: { running: [130] }
    story:
      begins: Mon 07:35
      guests: [*office]
      policy:
        hosts: { host2: { enforce: false } }
        guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }]
      events: [{ at: Mon 07:46, down: host2, yes: true }, { at: Mon 08:05, press: host2 }]
  causes remedy/up_guest:
    at: Mon 08:05
    then: { running: [160] }
    story:
      guests: [{ vmid: 160, kind: vm, host: host3, state: stopped, disks: [{ storage: nas }] }]
      policy:
        guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown, run: [{ from: "0 8 * * *", for: 8h }] }]
  causes remedy/mount_now:
    at: Mon 08:05
    then: { running: [160] }
    story:
      begins: Mon 06:50
      hosts: [{ name: host2, mounts: [{ path: /mnt/films, served_by: host3 }] }, { name: host3, state: on }]
      guests: [{ vmid: 160, kind: ct, host: host2, disks: [{ storage: nas }], config: { mp0: "/mnt/films,mp=/films" } }]
      policy:
        guests: [{ match: { vmid: [160] }, prefer: [host2], otherwise: shutdown }]
        policies: [*long]
      # host2 boots while the server of its mount is kept off.
      events:
        - { at: Mon 07:01, down: host3, for: 45m, yes: true }
        - { at: Mon 07:02, down: host2, for: 25m, yes: true }
  causes remedy/up:
    at: Mon 08:05
    then: { running: [130] }
    story:
      guests: [*office]
      policy: *stops
      begins: Mon 07:40
      events: [{ at: Mon 08:03, policy: { guests: [{ match: { vmid: [130] }, prefer: [host1] }] } }]
  causes remedy/undrain:
    at: Mon 08:15
    then: { running: [130] }
    story:
      guests: [*office]
      policy: { guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }], policies: [*long] }
      events: [{ at: Mon 07:59, drain: host2, yes: true }]
      ends: Mon 08:20

not_played:
  blocked backup_wake: it is no block; the story a-drain-calls-off-the-night-wake carries it out
  blocked reboot_stuck: no story can run a program; src/service/tests/jobs.rs carries it out
  blocked started_in_drain: it is no block; the story a-guest-started-on-a-drained-host-is-explained carries it out
  blocked signal_unread: its line ends only the warning; the story an-inverter-sleeps-every-night carries it out
  causes remedy/name_server: it is no block, and the owner must find the server first
  blocked ha_no_spare_vote: the warning outlasts a lease on purpose; tests/it/sentences.rs tries the spare vote
  blocked obstacle/no_restart_ha: both lines are needed together; the story an-ha-container-whose-rule-says-shutdown sets them
  # These change neither a policy nor anything by a command of spot.
  blocked no_url: it is a line of spot.yaml
  blocked door_in_vain: it is a line of spot.yaml
  blocked right_missing/read_only: "`spot rights` only prints commands of PVE; tests/rights shows that they suffice"
  blocked token_expires: &setup "`spot setup` runs commands of PVE; tests/it/setup/token.rs carries it out"
  blocked wake_failing/token: *setup
  refusals rehearsal: it is a line of spot.yaml
  refusals in_no_cluster: it is a line of spot.yaml
  # These have several steps, of which none helps alone.
  blocked backup_failed/frozen: &steps the story a-missed-backup-is-repeated-on-a-frozen-host carries it out
  causes remedy/up_server: *steps
  # Only its advice differs from a case above.
  blocked backup_failed/lost: the case of backup_failed carries out the same command
  blocked wake_failing/no_packet: the case of wake_failing carries out the same command
  # This takes several rounds.
  blocked sleep_undone: the story the-ha-balancer-moves-it-back carries it out
  blocked sleep_undone/drains: the story a-down-works-after-three-cancelled-power-offs carries it out
  # This is no line of a policy.
  refusals not_here/unknown: its line belongs in spot.yaml, which a story does not have
  # These are no blocks, and other tests carry them out.
  blocked door_unusable/unread: a story knows the cards of its guests; tests/wake carries it out
  machines way/in_vain: &finding it is a finding of doctor; tests/it/machines.rs sees a test wake record each way
  machines way/untried: *finding
  # Only a mistake in the plan could bring these about: it asks the same question first.
  causes remedy/undrain/other: &planned the plan makes no request that is refused for this
  refusals frozen: *planned
  refusals hosts_up: *planned
  refusals may_stop_guest: *planned
  refusals live_container: *planned
  refusals may_start_guest: *planned
  refusals qnetd/any: *planned
