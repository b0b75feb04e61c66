# It has no history. After a week its idle load is known, and nobody has to edit anything. The level rises while
# the window is open, and the power-off at its end is announced.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "08:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 18:00", create_guest: { vmid: 204, kind: ct, name: monitoring, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }], state: stopped, idle_load: { cpu: 16%, network: 60 kB/s } } }
  - { at: "Mon 18:01", start_guest: 204 }
ends: Wed 06:00 +1w
expect:
  - { from: "Mon 18:05", until: "Mon 22:55 +1w", running: [204] }
  - { warned: [stays_on_daily], of: [host2] }
  - { from: "Mon 22:25 +1w", until: "Mon 22:45 +1w", warned: [goes_off], of: [host2] }
  - { from: "Mon 23:15 +1w", until: "Tue 07:30 +1w", off: [host2] }
  - { from: "Tue 23:15 +1w", off: [host2] }
  - { from: "Tue 00:00 +1w", at_most: { notices: 0 } }
