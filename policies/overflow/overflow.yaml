# yaml-language-server: $schema=../schema.json
#
# A small host runs everything. A large one helps when the small one is full, and does batch work meanwhile.
#
#   mini     low power, always on: home automation, cloud, photos
#   tower    sleeps until mini is full
#
# A QDevice casts the third vote, so tower may sleep.
#
# When mini uses 80 % of its memory for 5 minutes, tower starts and takes one or two VMs. They return when
# mini has had room for them for 65 minutes. Folding runs on tower while it is on, and never wakes it.
#
# Check this file with `spot check policies/overflow`; try it with
# `spot demo --policies policies/overflow --world policies/worlds/overflow.yaml`.

timezone: Europe/Vienna

hosts:
  mini: { tier: low }               # always on: spot never powers it off
  tower: { tier: high, mac: "a8:a1:59:00:03:02" }

guests:
  - { match: { vmid: [100] }, pinned: true }                                  # home automation
  - { match: { tag: batch }, prefer: [tower], preemptible: true }             # folding

policies:
  - { name: overflow, hosts: [tower], when_full: { hosts: [mini], memory: 80%, cpu: 90%, for: 5m } }

quorum: { qnetd: outside }          # the QDevice runs on a Raspberry Pi
