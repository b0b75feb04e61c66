# `spot up --guest` starts the games, which are in use beyond the four hours of the lease. Neither a pause of a quarter
# of an hour nor a restart of spot within it ends them, and a download counts as use. Twenty quiet minutes end them.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 16:50
events:
  - { at: "Mon 17:00", up: 160 }
  - { at: "Mon 20:00", load: { guest: 160, cpu: 70% } }
  - { at: "Mon 21:10", load: { guest: 160, cpu: 1% } }
  - { at: "Mon 21:15", service_down: 2m }
  - { at: "Mon 21:25", load: { guest: 160, network: 5 MB/s } }
  - { at: "Mon 21:40", load: { guest: 160, network: 0 MB/s } }
  - { at: "Mon 21:47", load: { guest: 160, network: 5 MB/s } }
  - { at: "Mon 22:00", load: { guest: 160, network: 0 MB/s } }
ends: Mon 22:40
expect:
  - { from: "Mon 17:05", until: "Mon 22:19", running: { 160: host3 } }
  - { from: "Mon 22:25", off: [host3] }
  - { warned: [goes_off], of: [host3] }
