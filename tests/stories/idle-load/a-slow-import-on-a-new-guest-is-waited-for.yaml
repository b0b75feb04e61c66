# A first import takes four days at a fifth of four cores. All of its history has that load.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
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
  - { at: "Mon 18:00", create_guest: { vmid: 201, kind: ct, name: photos, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }], state: stopped } }
  - { at: "Mon 18:01", start_guest: 201 }
  - { at: "Mon 18:30", load: { guest: 201, cpu: 20%, received: 400 kB/s } }
  - { at: "Fri 12:00", load: { guest: 201, cpu: 1%, network: 0 kB/s, received: 0 kB/s, disk: 0 kB/s } }
ends: Sat 06:00
expect:
  - { from: "Mon 18:30", until: "Fri 12:00", running: [201] }
  - { warned: [stays_on_daily], of: [host2] }
  - { from: "Fri 23:45", off: [host2] }
  # A person has started the guest, so the end of its use is announced with a warning.
  - { from: "Fri 12:00", warned: [goes_off], of: [host2] }
