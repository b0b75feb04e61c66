# PVE renews a pinned certificate 30 days before its end, and spot would then refuse the host. The owner is warned
# before that, also without `upkeep`. (The simulated cluster does not play the refusal.)
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }]
hosts: [{ name: host3, certificate: { ends_in_days: 31, acme: true, pinned: true } }]
begins: Mon 16:50
ends: Tue 23:00
expect: [{ from: "Mon 16:50", until: "Tue 18:00", warned: [certificate_ends], of: [host3] }]
