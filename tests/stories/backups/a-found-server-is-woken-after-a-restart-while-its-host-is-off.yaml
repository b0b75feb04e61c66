# spot restarts while its standalone host is off, and so cannot read the storages. It still wakes the server that it had
# found, without waiting for that host.
home: single
machines: [{ name: vault, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages: [{ name: pbs, kind: pbs, content: backup, served_by: vault }]
backups: [{ id: nightly, schedule: "03:00", storage: pbs, vmid: "100", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01" }
    vault: { tier: medium, mac: "a8:a1:59:00:00:07" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host1], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:00
events: [{ at: "Tue 01:00", service_down: 1m }, { at: "Tue 02:00", boot_slow: { host: host1, by: 6m } }]
ends: Tue 05:00
expect:
  - { at: "Tue 00:30", off: [host1, vault] }
  - { at: "Tue 02:58", on: [vault] }
  - { backed_up: [100] }
  - { from: "Tue 04:30", off: [host1, vault] }
