# A packet starts a game on host3, which takes the vote after two hours. That is a saving that nobody has scheduled, so the
# voter host2 stays on until the film on it is over, although Jellyfin has no `in_use`.
home: stock
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 130, kind: vm, name: windows, host: host3, state: stopped, onboot: false, memory_mib: 16384, cores: 8, tags: [games], hostpci: ["0000:01:00"], disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
    - { match: { tag: games }, prefer: [host3], otherwise: shutdown, knock: true, idle: 10m }
begins: Fri 12:00
events:
  - { at: "Fri 19:00", knock: 130 }
  - { at: "Fri 19:06", load: { guest: 130, cpu: 60% } }
  - { at: "Fri 20:30", load: { guest: 103, cpu: 40%, network: 3 MB/s } }
  - { at: "Fri 22:15", stop_guest: 130 }
  - { at: "Fri 22:40", load: { guest: 103, cpu: 1%, network: 0 MB/s } }
ends: Sat 00:00
expect:
  - { from: "Fri 20:30", until: "Fri 22:40", running: [103] }
  - { at: "Fri 23:45", off: [host3], running: [103] }
