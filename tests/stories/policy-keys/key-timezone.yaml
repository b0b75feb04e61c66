# Times are those of the home. A colleague in New York works on host3, and its policy has its own `timezone`.
# Eight o'clock there is two o'clock here.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: here, hosts: [host2], run: [{ from: "0 8 * * *", to: "0 11 * * *" }] }
    - { name: there, hosts: [host3], timezone: America/New_York, run: [{ from: "0 8 * * *", to: "0 11 * * *" }] }
begins: Mon 07:30
events: []
ends: Mon 18:30
expect:
  - { from: "Mon 08:15", until: "Mon 10:55", on: [host2], off: [host3] }
  - { from: "Mon 11:45", until: "Mon 13:40", off: [host2, host3] }
  - { from: "Mon 14:15", until: "Mon 16:55", on: [host3] }
  - { at: "Mon 17:45", off: [host3] }
