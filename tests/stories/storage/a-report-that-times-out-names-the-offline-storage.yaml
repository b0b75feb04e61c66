# The report of host1 takes 15 seconds, and so fails while the NAS is off. The safety check keeps host2 on.
home: stock
hosts: [{ name: host1, votes: 3, report_seconds: 15 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host3 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:15
expect: [{ on: [host2] }, { at: "Mon 23:10", shown: [evidence], of: [host2] }]
