# Container 201 keeps host2 on, so `spot setup` has granted the right to power off only for host3. Nothing is missing.
home: reference
tokens:
  - id: "spot@pve!spot"
    secret: "11111111-2222-3333-4444-555555555555"
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt]
        /nodes/host3: [Sys.Audit, Sys.PowerMgmt]
guests: [{ vmid: 201, kind: ct, name: dns, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: keep-awake }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", for: 10h }] }]
begins: Mon 08:00
ends: Mon 10:00
expect:
  - { on: [host2], running: [201] }
  - { at_most: { notices: 0 } }
