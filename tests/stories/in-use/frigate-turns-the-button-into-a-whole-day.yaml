# Frigate is busy whenever it runs. With `in_use: ignore` that is no use, so host2 sleeps after the four hours of its button.
home: pair
hosts:
  - { name: host2, state: off }
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 106, kind: ct, name: frigate, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 60 }
  guests:
    - { match: { name: frigate }, prefer: [host2], otherwise: shutdown, in_use: ignore }
  policies:
    - { name: away, hosts: [host2], run: [{ from: "Mon-Fri 07:30", to: "Mon-Fri 18:00" }] }
begins: Fri 06:00
events:
  - { at: "Fri 07:29", load: { guest: 106, cpu: 25% } }
  - { at: "Sat 15:00", press: host2 }
  - { at: "Sat 15:02", load: { guest: 106, cpu: 25% } }
ends: Sun 08:00
expect:
  - { at: "Fri 18:30", off: [host2] }
  - { at: "Sat 15:10", running: [106] }
  - { from: "Sat 20:00", until: "Sun 08:00", off: [host2] }
  - { warned: [goes_off], of: [host2] }
