# An idle guest that was started at 19:06 keeps its host on until six minutes after the window. That end is announced.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }]
guests: [{ vmid: 104, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
begins: Mon 16:50
events: [{ at: "Mon 19:06", start_guest: 104 }]
ends: Mon 23:30
expect: [{ at_most: { notices: 1 } }, { warned: [goes_off], of: [host3] }]
