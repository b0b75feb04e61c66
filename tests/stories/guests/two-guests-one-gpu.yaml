# Two VMs share host3's graphics card, so one runs at a time; the Windows one was stopped on Friday evening.
# On Saturday the window opens: spot starts the Windows one. At noon the owner stops it and starts the Linux one.
# In the evening the Linux one is stopped.
# On Sunday the Linux one runs, and only that.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 160, kind: vm, name: windows, host: host3, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 161, kind: vm, name: linux, host: host3, state: stopped, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 14 * * *", for: 6h }] }
begins: Fri 13:30
events:
  - { at: "Sat 16:00", stop_guest: 160 }
  - { at: "Sat 16:05", start_guest: 161 }
ends: Sun 19:30
expect:
  - { at: "Fri 20:45", off: [host3] }
  - { at: "Sat 14:15", running: [160], stopped: [161] }
  - { at: "Sun 14:15", running: [161], stopped: [160] }
  - { warned: [goes_off], of: [host3] }
