# host2 serves the media storage by NFS (`serves`), and the films VM on host1 has its disk there.
# host2's window closes at six. It stays on as long as that VM runs.
# At eight the VM is shut down. Only the mount remains, and host2 sleeps.
home: reference
storages:
  - { name: media, shared: true, kind: nfs, served_by: host2 }
guests:
  - { vmid: 130, kind: vm, name: films, host: host1, memory_mib: 1024, disks: [{ storage: media }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, serves: [{ storage: media, busy_when: guests }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", stop_guest: 130 }
ends: Tue 07:00
expect:
  - { from: "Mon 08:15", until: "Mon 20:00", on: [host2] }
  - { at: "Mon 19:00", running: [130], shown: [serves_guests], of: [host2] }
  - { at: "Mon 20:45", off: [host2] }
