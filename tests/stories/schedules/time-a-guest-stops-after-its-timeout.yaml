# A guest with a window of its own takes four minutes to stop, one more than its timeout. The clock stopped it, so it keeps no host on.
home: reference
guests:
  - { vmid: 145, kind: vm, name: kids, host: host2, state: stopped, shutdown_seconds: 240, hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [145] }, prefer: [host2], run: [{ from: "0 14 * * *", to: "0 16 * * *" }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 13:30
ends: Mon 19:00
expect:
  - { at: "Mon 15:00", running: [145] }
  - { at: "Mon 18:30", stopped: [145], off: [host2] }
  - { warned: [guest_runs_on], of: [145] }
