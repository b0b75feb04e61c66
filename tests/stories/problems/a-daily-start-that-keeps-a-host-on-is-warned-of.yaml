# A script stops the VM every evening, and starts it after the window. Each start keeps host2 on for a day.
# host2 has been up for days, and Wednesday is the third day on which the idle VM keeps it on.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 16:00
events:
  - { at: "Mon 19:15", stop_guest: 130 }
  - { at: "Mon 19:30", start_guest: 130 }
  - { at: "Tue 18:45", stop_guest: 130 }
  - { at: "Tue 19:00", start_guest: 130 }
ends: Wed 01:00
expect:
  - { from: "Mon 19:45", on: [host2] }
  - { from: "Mon 19:45", until: "Tue 23:00", at_most: { notices: 0 } }
  - { from: "Wed 00:00", warned: [stays_on_daily], of: [130] }
