# VM 150 prefers host1, which has no room for its 8 GiB. Its owner starts it on host2 at 10:00. While it boots it uses a
# twentieth of that, and three minutes later all: it must not have moved to host1 meanwhile.
# This is a race.
home: reference
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 9216, disks: [{ storage: nas }] }
  - { vmid: 150, kind: vm, name: builds, host: host2, state: stopped, memory_mib: 8192, tags: [builds], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: builds }, prefer: [host1, host2] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 09:30
events:
  - { at: "Mon 09:55", load: { guest: 150, memory: 5% } }
  - { at: "Mon 10:00", start_guest: 150 }
  - { at: "Mon 10:03", load: { guest: 150, memory: 100% } }
ends: Mon 12:00
expect:
  - { from: "Mon 10:01", running: { 150: host2 }, at_most: { moves: 0 } }
  - { warned: [guest_waits], of: [150] }
