# A NAS whose storage is not nfs or cifs has gone off while host3 runs. It stays off when host3 goes off.
home: reference
machines:
  - { name: filer, state: off, mac: "a8:a1:59:00:00:08" }
storages:
  - { name: tank, shared: true, kind: iscsi, hosts: [host3], served_by: filer }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true }, serves: [{ storage: tank, busy_when: guests }] }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 10 * * *", for: 2h }] }
begins: Mon 09:00
ends: Mon 13:00
expect:
  - { from: "Mon 11:30", until: "Mon 13:00", off: [filer] }
