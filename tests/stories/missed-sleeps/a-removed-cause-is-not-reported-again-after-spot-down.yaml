# A container without a rule keeps host3 on for more than three days, of which `stays_on` has warned. The owner deletes it
# and switches host3 off. The missed sleeps are no news then, and must not hide the next container.
home: reference
storages: [{ name: local-lvm, kind: lvmthin }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", up: host3, for: 1h }
  - { at: "Mon 09:10", create_guest: { vmid: 505, kind: ct, name: trial, host: host3, state: stopped, disks: [{ storage: local-lvm }] } }
  - { at: "Mon 09:12", start_guest: 505 }
  - { at: "Fri 05:00", up: host3, for: 1h }
  - { at: "Fri 05:10", stop_guest: 505 }
  - { at: "Fri 05:11", delete_guest: 505 }
  - { at: "Fri 05:30", down: host3, yes: true }
  - { at: "Sun 09:00", up: host3, for: 1h }
  - { at: "Sun 09:10", create_guest: { vmid: 506, kind: ct, name: another, host: host3, state: stopped, disks: [{ storage: local-lvm }] } }
  - { at: "Sun 09:12", start_guest: 506 }
  - { at: "Sun 14:30", up: host3, for: 30m }
ends: Sun 22:00
expect:
  - { from: "Mon 08:00", until: "Mon 20:00", warned: [stays_on], of: [host3] }
  - { from: "Fri 05:40", until: "Sun 08:59", off: [host3] }
  - { from: "Fri 05:40", until: "Sun 08:59", at_most: { notices: 0 } }
  - { from: "Sun 15:00", warned: [stays_on], of: [host3] }
