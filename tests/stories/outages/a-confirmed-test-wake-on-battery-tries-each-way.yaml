# The NAS was switched on with its button during an outage, and the owner then confirms a test wake. It is powered off
# once for each way, which undoes nothing that a person did. Its plug is cut only while it is off, and is restored.
home: single
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08", plug: true }]
settings: { signals: { ups: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { by: [plug-filer, packet], proven: true } }
  policies: [{ name: outage, hosts: [filer], rest_when: "ups == battery" }]
begins: Mon 08:00
events:
  - { at: "Mon 08:05", signal: { ups: battery } }
  - { at: "Mon 08:15", press: filer }
  - { at: "Mon 09:40", test-wake: filer, yes: true }
ends: Mon 10:15
expect:
  - { from: "Mon 09:40", on_for: { filer: { at_most: 32m } } }
  - { from: "Mon 10:05", on: [filer] }
