# The owner stops an HA guest in the window. Nothing runs on host3, so it must sleep.
# PVE would fence a host that sleeps with that guest, so the guest leaves first, and stays stopped.
home: equals
hosts:
  - { name: host1 }
  - { name: host2, state: on }
  - { name: host3, state: off }
guests:
  - { vmid: 140, kind: vm, name: ha, host: host2, memory_mib: 2048, disks: [{ storage: nas, gib: 8 }], ha: started }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, prefer: [host3, host2, host1] }
    - { match: { vmid: [100] }, pinned: true }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "0 19 * * *", for: 4h }] }
  quorum: { spare: 0 }
begins: Mon 07:00
events:
  - { at: "Mon 20:00", stop_guest: 140 }
ends: Tue 12:00
expect:
  - { warned: [ha_no_spare_vote] }
  - { from: "Tue 01:00", until: "Tue 12:00", off: [host3], stopped: [140] }
  - { from: "Mon 22:00", at_most: { moves: 1 }, of: [140] }
