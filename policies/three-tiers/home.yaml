# yaml-language-server: $schema=../schema.json
#
# One host that is always on, one that is on in the evenings, and one that is usually off.
#
#   host1   low power, always on: router, Home Assistant, spot itself           3 votes
#   host2   medium power, on in the evenings: Jellyfin, Minecraft               1 vote
#   host3   high power, on after `spot up host3`: a desktop with a GPU          1 vote
#
# host2 and host3 also wake for the nightly backup, if they have been on since the last one.
#
# With three votes, host1 has quorum alone, so host2 and host3 can be off together. With PVE's
# default of one vote each, only one of them could be off at a time. Do not use uneven votes with
# HA, or with guest disks on a shared storage (docs/quorum.md).
#
# Check this file with `spot check policies/three-tiers`; try it with
# `spot demo --policies policies/three-tiers --world policies/worlds/three-tiers.yaml`.

timezone: Europe/Berlin

hosts:
  host1:
    tier: low                       # always on: spot never powers it off
    watts: { off: 1, idle: 8, busy: 20 }

  host2:
    tier: medium
    mac: "a8:a1:59:00:00:02"        # the network card that receives wake-up packets
    wake: { proven: true }          # on a real cluster, leave this out and run `spot test-wake host2`
    watts: { off: 2, idle: 35, busy: 90 }

  host3:
    tier: high                      # off until you request it, or a backup wakes it
    mac: "a8:a1:59:00:00:03"
    wake: { proven: true }
    watts: { off: 2, idle: 85, busy: 350 }

# All disks are local, so no guest migrates. The first rule that matches applies.
guests:
  - match: { name: router }
    pinned: true

  - match: { name: homeassistant }
    pinned: true

  # The others are shut down with their host once they are idle, and start again with it.
  - match: { any: true }
    otherwise: shutdown

policies:
  - name: evenings
    hosts: [host2]
    run:
      - { from: "Mon-Fri 17:00", for: 6h }
      - { from: "Sat,Sun 14:00", for: 9h }
