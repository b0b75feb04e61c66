# A `spot down` just after the start of spot waits until corosync.conf has been watched, but not for the guest in use.
home: reference
guests: [{ vmid: 140, kind: ct, name: films, host: host2, onboot: true, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [140] }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "18:00", to: "22:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 18:00", load: { guest: 140, cpu: 60% } }
  - { at: "Mon 18:08", down: host2, yes: true }
ends: Mon 18:15
expect:
  - { at: "Mon 18:09", on: [host2] }
  - { at: "Mon 18:15", off: [host2] }
