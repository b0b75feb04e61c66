# vzdump does not start a stopped container, and skips a volume without `backup=1`. So its server sleeps without a warning.
home: reference
storages: [{ name: san, kind: iscsi, shared: true, served_by: host2 }]
guests:
  - vmid: 130
    kind: ct
    name: media
    host: host1
    state: stopped
    disks: [{ storage: nas }]
    config: { mp0: "san:vm-130-disk-1,mp=/films,size=500G" }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, serves: [{ storage: san, busy_when: guests }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Tue 03:00
expect:
  - { from: "Mon 18:15", off: [host2] }
  - { from: "Mon 12:05", at_most: { notices: 0 } }
  - { backed_up: [130] }
