# anna releases host3, which has no guests. spot reads its report, and it is off within a minute.
# The next time it has a stopped VM that spot's API token cannot see, so host3 stays on.
# A minute later the owner gives the token the right to see the VM. host3 does not wait for the next round of reports.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 7 * * *", for: 12h }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 09:00", release: host3, by: anna }
  - { at: "Mon 10:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 10:30", create_guest: { vmid: 109, kind: vm, name: secret, host: host3, state: stopped, hidden: true, disks: [{ storage: nas }] } }
  - { at: "Mon 11:00", release: host3, by: anna }
  - { at: "Mon 11:01", show: 109 }
ends: Mon 11:30
expect:
  - { at: "Mon 09:00:52", off: [host3] }
  - { at: "Mon 11:00:50", on: [host3] }
  - { at: "Mon 11:02:10", off: [host3] }
