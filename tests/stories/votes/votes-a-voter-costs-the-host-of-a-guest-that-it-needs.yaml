# Jellyfin on host2 needs the NAS VM on host3. As a voter, the cheap host2 would keep host3 on as well. So host3 keeps
# the vote after its window, and host2 is not woken again.
home: stock
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, needs: [140] }
  - { vmid: 140, kind: vm, name: truenas, host: host3 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host3], otherwise: shutdown }
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, needs: truenas }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "22:00" }] }
begins: Mon 18:00
ends: Tue 02:00
expect:
  - { from: "Mon 19:30", on: [host3], off: [host2] }
