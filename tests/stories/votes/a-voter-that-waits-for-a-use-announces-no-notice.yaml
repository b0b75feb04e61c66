# host3 takes the vote over when the window of host2 closes. A use on host2 is over seconds later. No half hour of notice
# follows a use, so the status must not announce the power-off for 18:30.
home: stock
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 112, kind: ct, name: music, host: host2, memory_mib: 1024, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 80, lease: 30m }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
    - { match: { vmid: [112] }, otherwise: shutdown, in_use: { cpu: 5%, traffic: 20 kB/s } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 17:25", load: { guest: 112, cpu: 1%, network: 40 kB/s } }
  - { at: "Mon 17:39:47", load: { guest: 112, cpu: 1%, network: 0 kB/s } }
ends: Mon 18:10
expect:
  - { at: "Mon 18:00", running: { 112: host2 } }
  - { at: "Mon 18:06", off: [host2], on: [host3] }
