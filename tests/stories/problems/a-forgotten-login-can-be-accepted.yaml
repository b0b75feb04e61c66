# The owner has accepted that a `busy_while` check may keep any host on, so a forgotten login causes no warning.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, busy_while: [logins] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: days, hosts: [host2], run: [{ from: "09:00", to: "17:00" }] }]
  accept: [{ problem: stays_on, of: possible_use }]
begins: Mon 08:30
events:
  - { at: "Mon 12:00", check: { logins: busy } }
  - { at: "Thu 20:00", check: { logins: idle } }
ends: Thu 21:00
expect:
  - { from: "Mon 09:05", until: "Thu 19:59", on: [host2], at_most: { notices: 0 } }
  - { at: "Thu 21:00", off: [host2] }
