# The mapping has two devices, and its VMs never ran together. A second one starts on request, and a third one waits.
home: reference
hosts: [{ name: host2, pci_mappings: { igpu: 2 } }]
tokens: [{ id: "spot@pve!spot", secret: s3cret, rights: full }]
guests:
  - { vmid: 201, kind: vm, name: films, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
  - { vmid: 202, kind: vm, name: photos, state: stopped, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
  - { vmid: 203, kind: vm, name: office, state: stopped, host: host2, config: { hostpci0: "mapping=igpu,pcie=1" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202, 203] }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 12:00
events:
  - { at: "Mon 13:00", up: 202, for: 3h }
  - { at: "Mon 13:10", up: 203, for: 3h }
  - { at: "Mon 13:15", stop_guest: 201 }
ends: Mon 14:00
expect:
  - { at: "Mon 13:14", running: { 201: host2, 202: host2 }, stopped: [203] }
  - { at_most: { starts: 2 } }
  - { at: "Mon 13:25", running: { 202: host2, 203: host2 } }
