# The owner installs a monitoring agent, and ignores the warning.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], idle_load: { cpu: 4%, network: 8 kB/s } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 20:00", idle_load: { guest: 201, cpu: 8%, network: 40 kB/s } }
ends: Thu 16:00 +1w
expect:
  - { from: "Mon 17:10", until: "Sun 20:00", running: [201] }
  - { warned: [stays_on_daily], of: [host2] }
  - { from: "Tue 23:45 +1w", until: "Wed 16:00 +1w", off: [host2] }
  - { from: "Wed 23:45 +1w", off: [host2] }
  - { from: "Sun 20:00", until: "Tue 23:45 +1w", warned: [goes_off], of: [host2] }
