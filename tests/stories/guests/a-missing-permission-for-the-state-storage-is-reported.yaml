# The token may save VMs to `nas`, but PVE chooses `ssd` for this one. The owner is warned before the first sleep, and
# the problem is not over when spot restarts while the host is off.
home: reference
guests: [{ vmid: 130, kind: vm, name: desk, host: host2, disks: [{ storage: ssd }] }]
storages: [{ name: ssd }]
tokens:
  - id: "spot@pve!spot"
    secret: s3cret
    rights:
      by:
        /: [Sys.Audit, Sys.PowerMgmt, Datastore.Audit, Pool.Audit, VM.Audit, VM.Migrate, VM.PowerMgmt, VM.Config.Disk]
        /storage/nas: [Datastore.Audit, Datastore.AllocateSpace]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }]
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events: [{ at: "Mon 20:00", service_down: 1m }]
ends: Mon 22:00
expect:
  - { until: "Mon 14:00", warned: [right_missing] }
  - { at: "Mon 21:30", off: [host2] }
  - { from: "Mon 19:00", at_most: { notices: 0 } }
