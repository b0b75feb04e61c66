# Another backup server pulls three snapshots, each by a task of its own, with pauses between them. The window ends in the first pause, and the server stays on until the pull is over.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07" }
  policies:
    - { name: pull, hosts: [backup], run: [{ from: "0 2 * * *", for: 1h }] }
begins: Tue 01:30
events:
  - { at: "Tue 02:55", task: { host: backup, kind: reader, for: 4m } }
  - { at: "Tue 03:01", task: { host: backup, kind: reader, for: 4m } }
  - { at: "Tue 03:07", task: { host: backup, kind: reader, for: 4m } }
ends: Tue 03:30
expect:
  - { from: "Tue 02:00", until: "Tue 03:11", on: [backup] }
  - { at: "Tue 03:20", off: [backup] }
