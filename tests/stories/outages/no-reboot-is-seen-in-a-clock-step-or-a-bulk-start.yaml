# Minutes after the boot of host2, the clock steps, root runs a Bulk Start, pvestatd hangs and spot restarts. None of that
# is a reboot, so the guest that was shut down from inside stays off.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 103, state: stopped, onboot: true }
  - { vmid: 130, kind: vm, host: host2, state: stopped, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:30
events:
  - { at: "Mon 17:01", clock_step: "+90s" }
  - { at: "Mon 17:02", bulk_start: { host: host2, guests: [130] } }
  - { at: "Mon 17:03", figures_freeze: { host: host2, for: 3m } }
  - { at: "Mon 17:04", service_down: 30s }
  - { at: "Mon 17:05", crash_guest: 103 }
ends: Mon 18:00
expect:
  - { at: "Mon 17:00:30", running: [103] }
  - { from: "Mon 17:06", running: [130], stopped: [103] }
