# The mapping `igpu` holds seven virtual functions of one graphics chip, and PVE gives each VM the first free one.
# PVE does not list the mapping, but all three VMs run together when the story begins.
home: reference
guests:
  - { vmid: 201, kind: vm, name: films, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
  - { vmid: 202, kind: vm, name: photos, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
  - { vmid: 203, kind: vm, name: office, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202, 203] }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 12:00
ends: Tue 12:00
expect:
  - { at: "Mon 23:00", off: [host2] }
  - { at: "Tue 08:30", running: { 201: host2, 202: host2, 203: host2 } }
