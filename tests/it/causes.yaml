# For each code: a home in which its cause arises, and events that end it. They add to `home`.
home:
  home: reference
  policy:
    timezone: UTC
    hosts:
      host1: { tier: low }
      host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
      host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  begins: Mon 09:00
  ends: Mon 11:00
  expect: []

codes:
  door_address_wrong:
    guests: [{ vmid: 130, kind: ct, host: host2, config: { net0: "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:82,ip=192.168.1.61/24" } }]
    settings: { doors: { films: { guest: 130, address: 192.168.1.60, ports: [8096], idle: 20m } } }
    events:
      - { at: "Mon 10:00", configure: { guest: 130, config: { net0: "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:82,ip=192.168.1.60/24" } } }
    ends: Mon 12:00

  guest_copy:
    guests:
      - { vmid: 130, kind: vm, name: batch, host: host2, disks: [{ storage: nas }] }
    policy: { guests: [{ match: { name: batch }, prefer: [host2], preemptible: true, otherwise: shutdown }] }
    events:
      - { at: "Mon 09:30", create_guest: { vmid: 131, kind: vm, name: batch, host: host2, state: stopped, disks: [{ storage: nas }] } }
      - { at: "Mon 10:00", delete_guest: 131 }

  needs_mismatch:
    policy: { guests: [{ match: { vmid: [100] }, serves: tank }] }
    events: [{ at: "Mon 10:00", policy: { guests: [] } }]

  no_backup_job:
    policy: { policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }] }
    events: [{ at: "Mon 10:00", policy: { policies: [] } }]

  no_mac:
    policy:
      hosts: { host3: { mac: null } }
      policies: [{ name: mornings, hosts: [host3], run: [{ from: "09:30", to: "10:00" }] }]

  no_prices:
    settings: { signals: { price: { "Sun 00:00": 0.3, "Sun 01:00": 0.3 } } }
    policy: { policies: [{ name: cheap, hosts: [host3], cheapest: price, run: [{ from: "10:00", to: "12:00", for: 1h }] }] }
    ends: Mon 13:00

  not_silent_yet:
    events: [{ at: "Mon 09:30", test-wake: host2, yes: true }]

  signal_asleep:
    settings: { signals: { builds: 0 } }
    policy: { policies: [{ name: builds, hosts: [host3], when: "builds > 0" }] }
    events:
      - { at: "Mon 09:30", down: host2, yes: true }
      - { at: "Mon 09:30:10", signal: { builds: null } }
      - { at: "Mon 10:30", signal: { builds: 0 } }

  slow_stop:
    events:
      - { at: "Mon 09:29", answers: { host: host2, path: /status, method: POST, how: hang } }
      - { at: "Mon 09:30", down: host2, yes: true }
      - { at: "Mon 09:31", task: { host: host2, kind: stopall, for: 20m } }

  traffic_uncounted:
    guests: [{ vmid: 130, kind: vm, host: host2, hostpci: ["0000:03:00"], config: { net0: "" }, disks: [{ storage: nas }] }]
    policy: { guests: [{ match: { vmid: [130] }, otherwise: shutdown }] }
    events:
      - { at: "Mon 09:30", down: host2, for: 10m, yes: true }
      - { at: "Mon 10:00", policy: { guests: [{ match: { vmid: [130] }, otherwise: shutdown, in_use: ignore }] } }

  unknown_host:
    policy: { hosts: { host4: { tier: low } } }
    events:
      - { at: "Mon 10:00", policy: { hosts: { host1: { tier: low } } } }

  way_unknown:
    policy: { hosts: { host3: { wake: { by: [plug3] } } } }
    events:
      - { at: "Mon 10:00", policy: { hosts: { host1: { tier: low }, host2: { tier: low } } } }
