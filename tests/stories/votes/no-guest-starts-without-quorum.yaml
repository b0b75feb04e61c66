# Three hosts have one vote each. anna drains host3, and its render VM is shut down for that.
# Then host1 and host2 are shut down as well, and host2 hangs in its firmware when it is woken.
# anna undrains host3. Its VM should run again, but without quorum PVE starts no guest, and this lasts for hours.
# She is notified once, and not every few minutes.
home: equals
guests:
  - { vmid: 202, kind: vm, name: render, host: host3, tags: [gpu], disks: [{ storage: nas }] }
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
    - { name: render, hosts: [host3], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", drain: host3, by: anna }
  - { at: "Mon 09:20", press: host1 }
  - { at: "Mon 09:25", no_boot: host2 }
  - { at: "Mon 09:25", press: host2 }
  - { at: "Mon 09:30", release: host3, by: anna }
  - { at: "Mon 14:00", press: host1 }
ends: Mon 16:00
expect:
  - { at: "Mon 10:00", told: [202] }
  - { from: "Mon 09:30", until: "Mon 13:55", stopped: [202], at_most: { notices: 2 }, of: [202] }
  - { from: "Mon 14:30", running: [202] }
