# spot starts a VM that another one needs, and is restarted before PVE's report shows that the VM runs.
# It asks the VM's host, and so neither starts the VM again nor takes it for shut down.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host1, state: stopped, memory_mib: 512 }
  - { vmid: 202, kind: vm, name: database, host: host1, state: stopped, memory_mib: 512, startup: { up: 40 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, pinned: true, needs: [202] }
begins: Mon 07:30
events:
  - { at: "Mon 07:40", figures_freeze: { host: host1, for: 1m } }
  - { at: "Mon 07:40", up: 201, for: 2h }
  - { at: "Mon 07:40:06", up: 202, for: 2h }
  - { at: "Mon 07:40:08", service_down: 1s }
ends: Mon 07:50
expect:
  - { at: "Mon 07:41", running: [201, 202] }
  - { at_most: { starts: 1 }, of: [202] }
