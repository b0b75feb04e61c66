# The office VM is stopped with host3. The owner decides that host2 is sufficient for it, and changes its rule in the
# evening.
# On Tuesday only host2's window opens; host3 sleeps and keeps the VM's configuration.
# The VM should run, because its new host is on.
# host3 is woken briefly so that the VM can migrate, or the owner is told what to do.
home: reference
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 130, kind: vm, name: office, host: host3, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: monday, hosts: [host3], run: [{ from: "0 8 * * Mon", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 21:30"
    policy:
      guests:
        - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
        - { match: { any: true }, pinned: true }
ends: Tue 13:30
expect:
  - { from: "Mon 18:45", until: "Tue 07:45", off: [host2, host3] }
  - { at: "Tue 08:30", running: [130], or: told }
