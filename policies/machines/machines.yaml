# yaml-language-server: $schema=../schema.json
#
# A setup with a backup server and a NAS beside the cluster, both off most of the day.
#
#   mini     low power, always on: router, spot itself
#   office   on in the office hours; the disks of its VM are on the NAS
#   backup   a Proxmox Backup Server: on for the nightly job and its own work
#   filer    the NAS: on while that VM runs
#
# Neither machine needs a schedule: spot finds their storages in PVE, and wakes them for the guests
# and backups that use those. A QDevice casts the third vote, so office may sleep.
#
# spot.yaml says how they are reached (docs/machines.md):
#
#   machines:
#     backup: { pbs: "https://192.168.1.20:8007", pins: ["AB:CD:…"], token: { id: "spot@pbs!spot", credential: pbs } }
#     filer: { tcp: "192.168.1.21:2049", off: { run: [/usr/bin/ssh, root@192.168.1.21, poweroff] } }
#   ways:
#     plug-office: { tasmota: "http://192.168.1.43", off_below: 5 }
#
# Check this file with `spot check policies/machines`; try it with
# `spot demo --policies policies/machines --world policies/worlds/machines.yaml`.

timezone: Europe/Berlin

hosts:
  mini:
    tier: low

  office:
    tier: medium
    mac: "a8:a1:59:00:04:02"
    wake:
      by: [packet, plug-office]     # use the smart plug if Wake-on-LAN fails
      proven: true                  # on a real cluster, leave this out and run `spot test-wake office`
    watts: { from: plug-office }

  backup:
    tier: medium
    mac: "a8:a1:59:00:04:07"
    wake: { proven: true }
    watts: { off: 1, idle: 22, busy: 45 }

  filer:
    tier: medium
    mac: "a8:a1:59:00:04:08"
    wake: { proven: true }
    watts: { off: 1, idle: 35, busy: 60 }

guests:
  - { match: { tag: office }, prefer: [office], otherwise: shutdown }

policies:
  - name: office-hours
    hosts: [office]
    run: [{ from: "Mon-Fri 08:00", for: 10h }]

quorum: { qnetd: outside }          # the QDevice runs on a Raspberry Pi
