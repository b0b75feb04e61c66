# The HA manager keeps the shop and its database on one host, and would restart the container of the database to move
# it. So the shop does not return to host2 while the blog needs the database.
home: reference
hosts:
  - { name: host1, version: "9.2.11" }
  - { name: host2, version: "9.2.11" }
  - { name: host3, version: "9.2.11" }
guests:
  - { vmid: 120, kind: vm, name: shop, host: host1, ha: started, ha_with: [121], disks: [{ storage: nas }] }
  - { vmid: 121, kind: ct, name: database, host: host1, ha: started, ha_with: [120], disks: [{ storage: nas }] }
  - { vmid: 122, kind: ct, name: blog, host: host1, needs: [121] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120, 121] }, prefer: [host2, host1], restart: true }
    - { match: { name: blog }, needs: database }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }
begins: Mon 07:45
events:
  - { at: "Mon 08:12", stop_guest: 122 }
ends: Mon 08:25
expect:
  - { until: "Mon 08:11", running: { 120: host1, 121: host1 } }
  - { at: "Mon 08:24", running: { 120: host2, 121: host2 } }
