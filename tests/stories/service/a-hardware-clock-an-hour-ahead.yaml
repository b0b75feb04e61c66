# host1 reboots at ten for a new kernel. Its hardware clock is an hour ahead (local time, as Windows on
# the same machine sets it).
# Until chrony corrects it, three minutes after the boot, the system reports an unsynchronised clock.
# anna has host3 until half past ten, and host2 has its office window until six.
# At half past ten host3 sleeps, and at six host2.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:10", up: host3, for: 2h 20m, by: anna, because: games }
  - { at: "Mon 10:00", press: host1 }
  - { at: "Mon 10:00:20", service_down: 4m }
  - { at: "Mon 10:02", press: host1 }
  - { at: "Mon 10:03", clock_step: 1h }
  - { at: "Mon 10:03", clock_state: unsynchronised }
  - { at: "Mon 10:07:30", clock_step: 0s }
  - { at: "Mon 10:07:30", clock_state: synchronised }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 17:55", running: [130] }
  - { from: "Mon 11:15", off: [host3] }
  - { at: "Mon 18:45", off: [host2] }
  - { at: "Tue 08:15", running: [130] }
