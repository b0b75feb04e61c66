# Two VMs run together. Then both are given a mapping that holds one card. From then on they take turns.
home: reference
guests:
  - { vmid: 201, kind: vm, name: windows, host: host2 }
  - { vmid: 202, kind: vm, name: linux, host: host2 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202] }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 12:00
events:
  - { at: "Mon 15:00", configure: { guest: 201, config: { hostpci0: "mapping=gpu,pcie=1" } } }
  - { at: "Mon 15:00", configure: { guest: 202, config: { hostpci0: "mapping=gpu,pcie=1" } } }
ends: Tue 09:00
expect:
  - { at: "Tue 08:30", running: { 201: host2 }, stopped: [202] }
  - { warned: [guest_waits], of: [202] }
