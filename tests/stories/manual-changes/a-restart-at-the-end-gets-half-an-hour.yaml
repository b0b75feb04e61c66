# One VM is restarted just before its host's window closes, and one across the end of its own hours. Each gets the half hour
# of notice, and no more.
home: reference
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host2, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 111, kind: vm, name: office, host: host1, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: cloud }, otherwise: shutdown }
    - { match: { name: office }, run: [{ from: "08:00", to: "18:00" }] }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
    - { name: later, hosts: [host2], run: [{ from: "22:00", to: "23:40" }] }
begins: Mon 15:00
events:
  - { at: "Mon 17:56", stop_guest: 111 }
  - { at: "Mon 18:03", start_guest: 111 }
  - { at: "Mon 19:50", stop_guest: 110 }
  - { at: "Mon 19:55", start_guest: 110 }
ends: Mon 21:00
expect:
  - { from: "Mon 18:05", until: "Mon 18:32", running: [111] }
  - { from: "Mon 18:40", stopped: [111] }
  - { from: "Mon 19:57", until: "Mon 20:24", running: [110] }
  - { from: "Mon 20:30", stopped: [110] }
  - { from: "Mon 20:40", off: [host2] }
