# anna needs host2 and host3 for half an hour. host3 stays on for at least two hours (`min_on: 2h`), host2 does not.
# Both have a window until two and one from three on. host3 is powered off only for 90 minutes or more (`min_off: 90m`).
# So host3 stays on in between, and host2 sleeps.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 2h, min_off: 90m }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 12 * * *", for: 2h }, { from: "0 15 * * *", for: 2h }] }
begins: Mon 06:30
events:
  - { at: "Mon 07:00", up: [host2, host3], for: 30m, by: anna }
ends: Mon 18:30
expect:
  - { from: "Mon 07:10", until: "Mon 08:55", on: [host3] }
  - { from: "Mon 08:15", until: "Mon 11:40", off: [host2] }
  - { from: "Mon 09:45", until: "Mon 11:40", off: [host3] }
  - { from: "Mon 12:10", until: "Mon 16:55", on: [host3] }
  - { at: "Mon 14:28", off: [host2] }
  - { at: "Mon 17:45", off: [host2, host3] }
