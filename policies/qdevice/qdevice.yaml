# yaml-language-server: $schema=../schema.json
#
# Two hosts and a QDevice: the safer set-up for a small cluster.
#
#   nuc      low power, always on: home automation, web, spot itself     1 vote
#   vault    the backup server, off unless it is needed     1 vote
#   a QDevice on a Raspberry Pi that is always on                        1 vote
#
# Two votes of three are a majority: the nuc and the Raspberry Pi, and vault may sleep. Unlike the
# cluster with uneven votes, no single machine is quorate alone, and the cluster survives the loss of any one.
# Do not run the QDevice's server on the two hosts or in their guests: it would go down with them, and
# spot would not count its vote.
#
# Check this file with `spot check policies/qdevice`; try it with
# `spot demo --policies policies/qdevice --world policies/worlds/qdevice.yaml`.

timezone: Europe/Vienna

hosts:
  nuc:
    tier: low                       # always on: spot never powers it off
    watts: { off: 1, idle: 9, busy: 35 }

  vault:
    tier: medium
    mac: "a8:a1:59:00:01:02"
    boot_within: 8m                 # its disks start slowly
    min_on: 20m
    min_off: 30m                    # hard disks should not stop and start too often
    lease: 2h                       # the default for `spot up vault`, enough for a restore
    watts: { off: 2, idle: 38, busy: 70 }

guests:
  # The backup server's own VM: its disks are on vault, so it stays there. It is shut down before
  # vault sleeps, and started again when vault is back.
  - match: { tag: backup }
    pinned: true
    otherwise: shutdown

  # All other guests run on the nuc, also while vault is on.
  - match: { any: true }
    prefer: [nuc]

policies:
  # PVE's backup jobs begin at half past two. The window opens a little earlier, and again on Sunday
  # mornings for verification and clean-up.
  - name: nightly-backup
    hosts: [vault]
    run: [{ from: "02:20", for: 2h }]

  - name: sunday-verification
    hosts: [vault]
    run: [{ from: "Sun 06:00", to: "Sun 12:00" }]

quorum:
  qnetd: outside      # on the Raspberry Pi; or the VMID of the guest that it runs in
