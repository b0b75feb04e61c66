# yaml-language-server: $schema=../schema.json
#
# Three hosts with one vote each, as the installer of PVE leaves them.
#
#   host1   low power, always on: router, Home Assistant, spot itself
#   host2   medium power, needed in the evenings: Jellyfin, Minecraft, Paperless
#   host3   high power, on after `spot up host3`: a desktop with a GPU
#
# The quorum needs two of the three hosts, so host2 stays on for its vote whenever host3 is off.
# In policies/three-tiers, host1 has more votes, and both can be off together.
#
# Check this file with `spot check policies/default-votes`; try it with
# `spot demo --policies policies/default-votes`.

timezone: Europe/Berlin

hosts:
  host1:
    tier: low                       # always on: spot never powers it off
    watts: { off: 1, idle: 8, busy: 20 }

  host2:
    tier: medium
    mac: "a8:a1:59:00:00:02"        # the network card that receives wake-up packets
    watts: { off: 2, idle: 35, busy: 90 }

  host3:
    tier: high                      # apart from its monthly updates, it is off until you request it
    mac: "a8:a1:59:00:00:03"
    watts: { off: 2, idle: 85, busy: 350 }

# Where guests run: the first rule that matches applies.
guests:
  # The router and Home Assistant stay where they are.
  - match: { vmid: [100, 101] }
    pinned: true

  # Minecraft migrates live to the strongest host that is on, and the players stay connected.
  - match: { name: minecraft }
    prefer: [host3, host2, host1]

  # A container cannot migrate live, so it is restarted on the other host.
  - match: { name: paperless }
    prefer: [host2, host1]
    restart: true

  # Jellyfin and the desktop need the graphics cards of their hosts. They are shut down with their
  # host once they are idle, and start again with it.
  - match: { tag: gpu }
    otherwise: shutdown

policies:
  - name: evenings
    hosts: [host2]
    run: [{ from: "17:00", to: "23:00" }]

  - name: updates
    hosts: [host3]
    run: [{ from: "Sat#1 10:00", for: 2h }]     # the first Saturday of each month
