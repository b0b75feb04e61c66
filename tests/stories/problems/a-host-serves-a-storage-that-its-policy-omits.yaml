# host2 serves a storage to the other hosts, and its policy does not say so. The owner is warned, and adds the line.
home: reference
storages: [{ name: media, shared: true, kind: nfs, served_by: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 09:00
events:
  - at: "Mon 09:40"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02", serves: [{ storage: media, busy_when: guests }] }
        host3: { tier: high, mac: "a8:a1:59:00:00:03" }
ends: Mon 10:10
expect:
  - { until: "Mon 09:40", warned: [storage_undeclared], of: [host2], not_over: [host2] }
  - { from: "Mon 09:40", over: [host2] }
