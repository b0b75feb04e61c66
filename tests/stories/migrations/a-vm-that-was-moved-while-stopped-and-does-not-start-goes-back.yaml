# VM 201 has a window of its own. It leaves host2 while it is stopped, and does not start on host1 in the morning.
# It goes back to host2, which is on again, and runs there.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: vm
    name: kiosk
    host: host2
    disks: [{ storage: nas }]
    starts_on: [host2]
    state: stopped
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, run: [{ from: "09:00", for: 2h }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
ends: Tue 09:45
expect:
  - { at: "Mon 18:30", off: [host2] }
  - { from: "Tue 09:15", running: { 201: host2 } }
  - { warned: [guest_waits], of: [201] }
