# PVE fails to renew the certificate of the always-on host. The owner is warned before it expires.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
hosts: [{ name: host1, certificate: { ends_in_days: 1, acme: true, renewal_fails: true } }]
begins: Mon 16:50
ends: Tue 17:00
expect: [{ warned: [certificate_ends], of: [host1] }]
