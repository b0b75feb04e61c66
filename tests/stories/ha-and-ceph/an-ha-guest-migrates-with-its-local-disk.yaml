# The HA manager takes the local disks of a VM along, so a rule with `local_disks: move` holds for its guests too.
home: stock
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [101] }, prefer: [host2, host1], local_disks: move }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
  quorum: { spare: 0 }
begins: Mon 08:00
ends: Mon 09:00
expect:
  - { warned: [ha_no_spare_vote] }
  - { from: "Mon 08:45", running: { 101: host2 } }
