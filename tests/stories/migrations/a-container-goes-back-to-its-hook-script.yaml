# The hook script of container 201 is on host2 alone, and the token may not list snippets.
# The move is made, and undone when the container does not start. It is not repeated that night.
home: reference
hosts: [{ name: host2, state: on, snippets: ["local:snippets/mount.sh"] }, { name: host3, state: off }]
tokens: [{ id: "spot@pve!spot", secret: "11111111-2222-3333-4444-555555555555", rights: suffices }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
    config: { hookscript: "local:snippets/mount.sh" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
ends: Mon 21:00
expect:
  - { from: "Mon 18:15", running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Mon 18:45", told: [201] }
