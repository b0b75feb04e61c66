# The watchdog of host2 stays armed for ten minutes after its HA guest has left, so the end of the request is
# announced with "or later".
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, name: lab, host: host2, disks: [{ storage: nas }], ha: started }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1] }
begins: Mon 09:00
ends: Mon 14:00
expect:
  - { at: "Mon 13:08", on: [host2] }
  - { at: "Mon 13:30", off: [host2] }
