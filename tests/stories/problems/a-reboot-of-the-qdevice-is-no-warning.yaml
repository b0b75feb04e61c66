# The machine of the QDevice reboots while both hosts are on. The quorum is never in danger, and nobody is warned.
home: pair
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low }, host2: { tier: low } }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", qdevice: dead }
  - { at: "Mon 09:23", qdevice: alive }
ends: Mon 09:45
expect:
  - { at_most: { notices: 0, seconds_without_quorum: 0 } }
