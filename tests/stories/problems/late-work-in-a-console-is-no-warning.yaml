# On three evenings in a row, somebody works in a console for two hours after the window.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 17:00", task: { host: host2, kind: vncshell, for: 3h } }
  - { at: "Tue 17:00", task: { host: host2, kind: vncshell, for: 3h } }
  - { at: "Wed 17:00", task: { host: host2, kind: vncshell, for: 3h } }
ends: Wed 21:00
expect:
  - { at: "Wed 19:55", on: [host2] }
  - { from: "Mon 10:00", at_most: { notices: 0 } }
