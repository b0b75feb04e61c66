# The HA manager keeps moving a guest back to a host that is to sleep. spot gives up after three moves, and warns.
# A new `spot down` tries again.
home: equals
guests: [{ vmid: 130, kind: vm, name: app, host: host3, ha: started, disks: [{ storage: nas }] }]
hosts: [{ name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host3], run: [{ from: "08:00", to: "18:00" }] }]
  quorum: { spare: 0 }
begins: Mon 13:30
events:
  - { at: "Mon 18:04", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:08", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:12", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:16", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:20", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:24", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:28", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:32", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:36", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:40", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:44", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:48", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:52", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 18:56", relocate: { guest: 130, to: host3 } }
  - { at: "Mon 21:10", down: host3 }
ends: Mon 22:00
expect:
  - { from: "Mon 18:00", until: "Mon 21:00", at_most: { moves: 3 } }
  - { from: "Mon 18:00", until: "Mon 18:30", warned: [sleep_undone], of: [130, host3] }
  - { at: "Mon 21:50", off: [host3] }
  - { warned: [ha_no_spare_vote] }
