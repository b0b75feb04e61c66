# The API token expires in eleven days. The owner is warned ten days before, and renews it.
home: reference
tokens:
  - { id: "root@pam!full", secret: s, expires_in_days: 11 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 07:00
events:
  - { at: "Tue 09:00", token_renewed: "root@pam!full" }
ends: Tue 10:00
expect:
  - { from: "Tue 06:55", until: "Tue 07:15", warned: [token_expires] }
