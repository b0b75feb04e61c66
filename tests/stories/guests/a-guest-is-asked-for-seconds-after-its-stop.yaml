# The owner stops a VM in PVE and asks spot for it at once, while PVE's report still shows it as running.
# The request is the later wish, so the VM starts. That also holds if it had run for only some seconds.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host1, memory_mib: 512, shutdown_seconds: 1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:40:01", stop_guest: 201 }
  - { at: "Mon 07:40:04", up: 201, for: 2h }
  - { at: "Mon 07:40:21", stop_guest: 201 }
  - { at: "Mon 07:40:24", up: 201, for: 2h }
ends: Mon 07:50
expect:
  - { at: "Mon 07:40:20", running: [201] }
  - { from: "Mon 07:41", until: "Mon 07:50", running: [201] }
