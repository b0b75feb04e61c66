# yaml-language-server: $schema=../schema.json
#
# Five hosts, two of them always on. This file defines the hosts; guests.yaml and windows.yaml
# define where guests run and when hosts are on. All files of a folder are read together.
#
#   core1, core2   low power, always on
#   work1, work2   medium power, on working days
#   forge          high power, for big jobs
#
# Each host has one vote, and three of five are a majority. So one more host is on beside
# core1 and core2, and two may sleep. If a host fails then, the cluster loses quorum until
# spot has woken another one (`rescue: wake`).
#
# Check this folder with `spot check policies/five-hosts`; try it with
# `spot demo --policies policies/five-hosts --world policies/worlds/five-hosts.yaml`.

timezone: America/New_York

hosts:
  core1: { tier: low, watts: { off: 1, idle: 8, busy: 25 } }
  core2: { tier: low, watts: { off: 1, idle: 8, busy: 25 } }

  work1:
    tier: medium
    mac: "a8:a1:59:00:02:03"
    min_on: 30m
    watts: { off: 2, idle: 30, busy: 110 }

  work2:
    tier: medium
    mac: "a8:a1:59:00:02:04"
    min_on: 30m
    wake: { relay: core1 }          # in another network: core1 sends a second packet there
    watts: { off: 2, idle: 30, busy: 110 }

  forge:
    tier: high
    mac: ["a8:a1:59:00:02:05", "a8:a1:59:00:02:15"]   # either card wakes it
    boot_within: 12m                # its memory test takes long
    min_on: 1h
    lease: 6h
    reserve: 16 GiB                 # memory that spot does not fill with guests
    quiet:                          # it is loud: policies do not wake it at night
      - { from: "21:00", to: "07:00" }
    watts: { off: 4, idle: 90, busy: 420 }

quorum:
  rescue: wake
