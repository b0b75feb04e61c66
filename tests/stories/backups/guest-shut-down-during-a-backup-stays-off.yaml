# While other guests are backed up in mode `stop`, a VM is shut down from inside.
# spot does not start it for the lease that it has, nor after a power cut.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: ct, host: host2 }
  - { vmid: 132, kind: ct, host: host2 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 09:00
events:
  - { at: "Mon 11:00", up: 130, for: 5h }
  - { at: "Mon 12:00", backup: { host: host2, guests: [131, 132], for: 3h, mode: stop } }
  - { at: "Mon 13:50", stop_guest: 130 }
  - { at: "Mon 14:00", cut: host2 }
  - { at: "Mon 14:10", mains_back: host2 }
  - { at: "Mon 14:11", switch_on: host2 }
ends: Mon 15:00
expect:
  - { from: "Mon 13:51", stopped: [130] }
  - { from: "Mon 14:30", running: { 131: host2, 132: host2 } }
