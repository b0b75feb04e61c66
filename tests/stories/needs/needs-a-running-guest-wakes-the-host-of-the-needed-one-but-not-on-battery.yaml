# The owner starts photos on host1 during an outage, while host2 sleeps with the NAS VM that it needs. host2 is woken
# only when the outage is over, and sleeps again after photos has stopped.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: photos, host: host1, state: stopped, needs: [140] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: truenas }, prefer: [host2], otherwise: shutdown, serves: tank }
    - { match: { name: photos }, needs: truenas }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }] }
    - { name: ups, hosts: [host2], rest_when: { is: "mains = battery", for: 10m } }
begins: Mon 08:30
events:
  - { at: "Mon 09:30", signal: { mains: battery } }
  - { at: "Mon 09:32", start_guest: 141 }
  - { at: "Mon 09:50", signal: { mains: online } }
  - { at: "Mon 10:40", stop_guest: 141 }
ends: Mon 11:00
expect:
  - { from: "Mon 09:10", until: "Mon 10:00", off: [host2] }
  - { warned: [runs_without], of: [141] }
  - { from: "Mon 10:12", until: "Mon 10:39", running: [140, 141] }
  - { at: "Mon 10:55", off: [host2] }
