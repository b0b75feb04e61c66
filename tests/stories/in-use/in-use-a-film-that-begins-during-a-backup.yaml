# A film begins while its guest is backed up, and the window closes two minutes after the backup.
# spot watches for the next burst, and the film goes on.
home: stock
backups: [{ id: nightly, schedule: "22:30", storage: local, vmid: "201", lasts: 28m }]
guests:
  - { vmid: 201, kind: ct, name: jellyfin, host: host3, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], state: stopped, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait }
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: hours3, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:30
events:
  - { at: "Mon 22:41", load: { guest: 201, cpu: 3%, network: 20 MB/s, bursts: { every: 4m, for: 30s } } }
ends: Mon 23:55
expect:
  - { from: "Mon 22:00", until: "Mon 23:55", running: { 201: host3 } }
