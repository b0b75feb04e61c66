# Two VMs live on host3 or nowhere, and are hibernated when it sleeps. PVE refuses that for the one with a graphics
# card; its rule says to shut it down then.
# On Monday the hibernation of the other one fails halfway. The VM runs on and loses nothing.
# host3 sleeps after another try. On Tuesday it works.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 202, kind: vm, name: game, host: host3, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: lab, host: host3, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: { hibernate: { else: shutdown } } }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 11:50", hibernation_fails: 203 }
ends: Wed 09:30
expect:
  - { at: "Mon 13:00", off: [host3] }
  - { at: "Tue 08:30", running: [202, 203] }
  - { at: "Tue 12:45", off: [host3], stopped: [202], saved: [203] }
  - { at: "Wed 08:30", running: [202, 203] }
