# yaml-language-server: $schema=../schema.json
#
# Hosts that are on only while they are used.
#
#   mini     low power, always on: home automation, spot itself                 3 votes
#   gamer    a gaming PC in a VM, woken from the sofa by Moonlight              1 vote
#   farm     renders at night, and sleeps when the work is done                 1 vote
#
# In Moonlight choose "Wake PC", in Home Assistant the integration "Wake on LAN", on a phone any app
# for wake-up packets: each needs the MAC address of the VM's network card, as PVE shows it under
# Hardware. spot receives the packet, wakes gamer and starts the VM.
#
# Check this file with `spot check policies/on-demand`; try it with
# `spot demo --policies policies/on-demand --world policies/worlds/on-demand.yaml`.

timezone: Europe/Vienna

hosts:
  mini:
    tier: low                       # always on: spot never powers it off

  gamer:
    tier: high
    mac: "a8:a1:59:00:02:02"
    lease: 4h                       # how long a packet keeps it on; another packet restarts this time
    idle: { below: 10%, for: 30m }  # it sleeps after 30 idle minutes, even if the VM still runs

  farm:
    tier: high
    mac: "a8:a1:59:00:02:03"
    idle: { below: 5%, for: 20m }   # it sleeps when the renders are done

guests:
  # The graphics card is passed through, so the VM runs only here.
  - match: { tag: games }
    prefer: [gamer]
    otherwise: shutdown
    knock: true                     # a wake-up packet for its network card starts it
    idle: 5m                        # gamer sleeps 5 minutes after Windows was shut down

  - match: { tag: render }
    prefer: [farm]
    otherwise: shutdown

  - match: { any: true }
    pinned: true

policies:
  - { name: renders, hosts: [farm], run: [{ from: "22:00", to: "07:00" }] }
