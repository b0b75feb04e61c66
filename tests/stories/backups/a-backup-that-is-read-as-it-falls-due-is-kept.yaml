# The jobs are read just before 02:30 and answered after it, so PVE already names the next night. Tonight's run is not
# cancelled by that: the wake goes on, and PVE repeats the job.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: local } }]
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "02:30", storage: local, all: 1, repeat-missed: 1, lasts: 7m }]
begins: Mon 02:00
events: [{ at: "Mon 02:01", lose_packets: { host: host3, packets: 21 } }]
ends: Mon 05:00
expect: [{ backed_up: [120] }]
