# The owner writes `enforce: true` for host2: only its schedule counts, not its button.
# On Monday evening a person switches it on outside its window. It sleeps again soon.
# On Tuesday morning a person shuts it down inside its window. It is woken again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", press: host2 }
  - { at: "Tue 10:00", press: host2 }
ends: Tue 19:30
expect:
  - { at: "Mon 18:45", off: [host2] }
  - { from: "Mon 21:15", until: "Tue 07:40", off: [host2] }
  - { from: "Tue 10:45", until: "Tue 17:55", on: [host2] }
  - { at: "Tue 18:45", off: [host2] }
