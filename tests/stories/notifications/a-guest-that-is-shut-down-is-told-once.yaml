# A gaming VM is shut down from inside on Monday, stays off through Tuesday's window, and is played again on Wednesday.
# The status shows it all the time, but each stop brings only one remark.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [160] }, prefer: [host3], otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "19:00", to: "21:00" }] }]
begins: Mon 18:50
events:
  - { at: "Mon 19:10", start_guest: 160 }
  - { at: "Mon 20:00", stop_guest: 160 }
  - { at: "Wed 19:10", start_guest: 160 }
  - { at: "Wed 19:40", stop_guest: 160 }
ends: Wed 21:30
expect:
  - { at: "Mon 22:00", off: [host3] }
  - { at: "Tue 20:00", shown: [guest_off], of: [160] }
