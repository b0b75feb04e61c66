# BOINC uses all processors of host3, whose policy lets it sleep when it is idle. The render that host3 is on for is
# done
# at noon. BOINC does not count as use: host3 asks it to finish and sleeps early.
home: reference
guests:
  - { vmid: 150, kind: vm, name: boinc, host: host3, state: stopped, cores: 8, tags: [batch], disks: [{ storage: nas }] }
  - { vmid: 170, kind: vm, name: render, host: host3, state: stopped, cores: 4, tags: [render], onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 10%, for: 20m } }
  guests:
    - { match: { tag: batch }, prefer: [host3], preemptible: true }
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: renders, hosts: [host3], run: [{ from: "0 9 * * *", for: 12h }] }
begins: Mon 08:00
events:
  - { at: "Mon 09:05", load: { guest: 170, cpu: 80% } }
  - { at: "Mon 09:05", load: { guest: 150, cpu: 95% } }
  - { at: "Mon 12:00", load: { guest: 170, cpu: 1% } }
ends: Mon 20:00
expect:
  - { from: "Mon 09:20", until: "Mon 12:10", running: { 150: host3, 170: host3 } }
  - { from: "Mon 12:50", off: [host3], stopped: [150, 170] }
