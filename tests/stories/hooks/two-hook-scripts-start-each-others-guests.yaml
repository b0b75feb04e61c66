# Each guest has a script that starts the other one when it stops. spot gives up after three rounds, and warns.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on, snippets: ["local:snippets/card"] }]
guests:
  - { vmid: 310, kind: vm, name: render, host: host3, hostpci: ["0000:03:00.0"], shutdown_seconds: 40, config: { hookscript: "local:snippets/card" } }
  - { vmid: 311, kind: ct, name: models, host: host3, state: stopped, shutdown_seconds: 40, config: { hookscript: "local:snippets/card" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [310, 311] }, otherwise: shutdown }]
  policies: [{ name: weekend, hosts: [host3], run: [{ from: "Sat,Sun 10:00", for: 6h }] }]
begins: Sat 11:30
events:
  - { at: "Sat 16:00:45", start_guest: 311 }
  - { at: "Sat 16:01:33", start_guest: 310 }
  - { at: "Sat 16:02:21", start_guest: 311 }
  - { at: "Sat 16:03:09", start_guest: 310 }
  - { at: "Sat 16:03:57", start_guest: 311 }
  - { at: "Sat 16:04:45", start_guest: 310 }
ends: Sat 17:00
expect:
  - { from: "Sat 16:06", on: [host3], running: [310], stopped: [311] }
  - { warned: [sleep_undone], of: [host3] }
