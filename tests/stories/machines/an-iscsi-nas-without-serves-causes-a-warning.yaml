# PVE names the server of an iSCSI storage as its `portal`.
home: reference
machines: [{ name: filer, state: on, mac: "a8:a1:59:00:00:08" }]
storages: [{ name: lun, kind: iscsi, shared: true, served_by: filer }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
begins: Mon 09:00
ends: Mon 10:00
expect:
  - { warned: [storage_undeclared], of: [filer] }
