# The rule of the desktop says how its use is recognised. It is idle, but a person has started it, so there is a warning.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, name: desktop, host: host3, state: stopped, hostpci: ["0000:01:00"], disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: e, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 20:30
events: [{ at: "Mon 21:00", start_guest: 130 }]
ends: Tue 01:20
expect: [{ at: "Tue 00:50", on: [host3] }, { at: "Tue 01:20", off: [host3] }, { at_most: { notices: 1 } }, { warned: [goes_off], of: [host3] }]
