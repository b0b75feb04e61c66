# The backup server runs on host3, which is on only for the job. host2 would repeat the job in the afternoon, when host3
# is off. So it is woken for the run.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: host3 }]
guests: [{ vmid: 200, kind: ct, name: photos, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:15", storage: pbs, all: 1, repeat-missed: 1, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "16:00", to: "23:00" }] }
    - { name: backups, hosts: [host3], for_backups: { storage: pbs, before: 10m } }
begins: Mon 18:00
ends: Tue 05:00
expect:
  - { at: "Tue 00:30", off: [host2, host3] }
  - { from: "Tue 03:00", backed_up: [200] }
  - { at: "Tue 04:55", off: [host2, host3] }
