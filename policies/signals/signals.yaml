# yaml-language-server: $schema=../schema.json
#
# Hosts that are on depending on a value from outside the cluster: waiting builds, cheap power.
#
#   mini     low power, always on: git, home automation, spot itself            3 votes
#   builder  runs the CI's jobs, and sleeps when there are none                  1 vote
#   archive  copies and checks old files at night, when power is cheap          1 vote
#
# spot.yaml says where the values are read; `spot doctor` reads each of them once:
#
#   signals:
#     builds: { url: "http://192.168.1.10/api/v4/projects/7/jobs?scope[]=pending&scope[]=running", token: { file: ci-token } }
#     price: { url: "http://192.168.1.10:8123/api/states/sensor.price", json: /state, token: { file: ha-token }, every: 1m }
#     mains: { nut: ups@192.168.1.10 }
#
# docs/prices.md has the lines for several tariffs.
#
# Check this file with `spot check policies/signals`; try it with
# `spot demo --policies policies/signals --world policies/worlds/signals.yaml`.

timezone: Europe/Vienna

hosts:
  mini:
    tier: low                       # always on: spot never powers it off

  builder:
    tier: medium
    mac: "a8:a1:59:00:03:02"

  archive:
    tier: high                      # it draws the most power, so on battery it goes off first
    mac: "a8:a1:59:00:03:03"

guests:
  - { match: { tag: runner }, prefer: [builder], otherwise: shutdown }
  - { match: { tag: archive }, prefer: [archive], otherwise: shutdown }
  - { match: { any: true }, pinned: true }

policies:
  # On demand, and on weekdays before anybody pushes.
  - { name: ci, hosts: [builder], when: "builds > 0" }
  - { name: morning, hosts: [builder], run: [{ from: "Mon-Fri 08:00", for: 2h }] }

  # Between 22:00 and 06:00, and only while a kilowatt-hour costs less than 18 cents.
  - { name: cheap-hours, hosts: [archive], run: [{ from: "22:00", to: "06:00" }], when: "price < 0.18" }

  # Whatever power costs: on the first Saturday of a month, but not over Christmas.
  - { name: scrub, hosts: [archive], run: [{ from: "Sat#1 10:00", for: 4h }], except: ["12-24..01-02"] }

  # The UPS can power mini for hours, if the others are off.
  - { name: battery, hosts: [builder, archive], rest_when: "mains = battery" }
