# yaml-language-server: $schema=schema.json
#
# Three hosts with one vote each, as the installer of PVE leaves them.
#
#   host1   low power, always on: router, NAS and spot itself
#   host2   medium power, on during working days
#   host3   high power: its graphics card renders at night, and on request
#
# The quorum needs two of the three hosts, so host2 and host3 take turns. host2 sleeps while host3
# renders, and stays on for its vote while host3 sleeps. `spot quorum` shows what may be off together.
#
# Check this file with `spot check policies`; try it with
# `spot demo --policies policies --world policies/worlds/homelab.yaml`.

timezone: Europe/Berlin

hosts:
  host1:
    tier: low                       # always on: spot never powers it off
    watts: { off: 1, idle: 6, busy: 15 }

  host2:
    tier: medium
    mac: "a8:a1:59:00:00:02"        # the network card that receives wake-up packets
    boot_within: 6m                 # a wake has failed if the host takes longer than this
    min_on: 30m                     # the minimum time that it stays on
    quiet:                          # policies do not wake it at night; `spot up host2` does
      - { from: "00:00", to: "07:00" }
    watts: { off: 2, idle: 28, busy: 90 }

  host3:
    tier: high
    mac: "a8:a1:59:00:00:03"
    wake: { proven: true }          # on a real cluster, leave this out and run `spot test-wake host3`
    boot_within: 8m
    min_on: 30m
    min_off: 10m
    lease: 2h                       # how long `spot up host3` keeps it on by default
    watts: { off: 2, idle: 48, busy: 210 }

# Where guests run: the first rule that matches applies.
guests:
  # The router and the NAS stay where they are.
  - match: { vmid: [100, 101] }
    pinned: true

  # A guest with a passed-through graphics card can neither migrate nor hibernate.
  - match: { tag: gpu }
    prefer: [host3]
    otherwise: shutdown             # spot starts it again when host3 is back

  # Desktops run on the strongest host that is on, and are hibernated when none is.
  - match: { tag: desktop }
    prefer: [host3, host2]
    otherwise: { hibernate: { else: keep-awake } }

  # Build containers may be restarted in order to migrate them.
  - match: { type: ct, tag: build }
    prefer: [host2, host1]
    restart: true

  # All other guests run on host2 while it is on, and otherwise on host1.
  - match: { any: true }
    prefer: [host2, host1]

policies:
  - name: office-hours
    hosts: [host2]
    run: [{ from: "Mon-Fri 08:00", for: 10h }]
    except: ["12-24..01-02", "05-01"]     # no window opens on these dates, every year

  - name: night-render
    hosts: [host3]
    run: [{ from: "Mon-Fri 00:00", to: "Mon-Fri 08:30" }]

quorum:
  evidence: runtime   # before every power-off, ask the hosts how many votes they count
  rescue: wake        # if votes are missing, wake hosts that can supply them
