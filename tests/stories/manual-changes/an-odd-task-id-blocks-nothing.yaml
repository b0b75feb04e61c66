# A finished task has a # in its UPID, as tasks of a user ann#EXT#@oidc do. The task list is still read, and host2 sleeps.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 16:00
events:
  - { at: "Mon 17:00", task: { host: host1, kind: "a#b", for: 1m } }
ends: Tue 06:00
expect:
  - { from: "Mon 21:00", off: [host2] }
