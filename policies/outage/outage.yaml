# yaml-language-server: $schema=../schema.json
#
# Shut down in stages during a power outage, work in the cheapest hours, and run a guest on a schedule.
#
#   mini     low power, always on: router, media server, spot itself    3 votes
#   office   on during working hours                                    1 vote
#   trainer  runs a model's training at night, when power is cheapest   1 vote
#
# mini has the quorum alone, so both others may be off in an outage. Do not use such votes with shared storage.
#
# spot.yaml says where the values are read; docs/outage.md and docs/prices.md explain the lines:
#
#   signals:
#     mains: { nut: ups@192.168.1.10 }
#     charge: { nut: ups@192.168.1.10, variable: battery.charge }
#     price: …    # a list with times, from your tariff
#
# Check this file with `spot check policies/outage`; try it with
# `spot demo --policies policies/outage --world policies/worlds/outage.yaml`.

timezone: Europe/Berlin

hosts:
  mini: { tier: low }
  office: { tier: medium, mac: "a8:a1:59:00:05:02" }
  trainer: { tier: high, mac: "a8:a1:59:00:05:03" }

guests:
  - { match: { tag: desktop }, prefer: [office, mini], local_disks: move }
  - { match: { tag: training }, prefer: [trainer], otherwise: shutdown }
  # The children's game server runs in the afternoon, and wakes no host.
  - { match: { tag: kids }, run: [{ from: "14:00", to: "20:00" }] }
  - { match: { any: true }, pinned: true }

policies:
  - { name: working-hours, hosts: [office], run: [{ from: "Mon-Fri 08:00", for: 10h }] }

  # The cheapest four consecutive hours between 22:00 and 07:00.
  - name: training
    hosts: [trainer]
    run: [{ from: "22:00", to: "07:00", for: 4h }]
    cheapest: price

  # The stages of an outage. A flicker of less than two minutes changes nothing.
  - { name: media-stops, rest_when: { is: "mains = battery", for: 2m, guests: { tag: media } } }
  - { name: trainer-stops, hosts: [trainer], rest_when: { is: "mains = battery", for: 5m } }
  - { name: office-stops, hosts: [office], rest_when: "charge < 60" }
  - { name: leases-wait, hosts: [office, trainer], rest_when: { is: "charge < 40", over_leases: true } }
