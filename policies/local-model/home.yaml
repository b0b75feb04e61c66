# yaml-language-server: $schema=../schema.json
#
# A local model behind nginx: its host has no schedule and is off until the first request.
#
#   mini     low power, always on: the router, nginx, spot itself      3 votes
#   tower    the graphics card                                          1 vote
#
# The door that wakes tower is configured in spot.yaml:
#
#   page: { listen: "127.0.0.1:8010" }
#   doors: { llm: { guest: 200, idle: 20m, token: { file: door-llm } } }
#
# The configuration for nginx, Caddy and Traefik is in docs/doors.md.
#
# Check this file with `spot check policies/local-model`; try it with
# `spot demo --policies policies/local-model --world policies/worlds/local-model.yaml`.

timezone: Europe/Berlin

hosts:
  mini:
    tier: low                       # always on: spot never powers it off
    watts: { off: 1, idle: 8, busy: 30 }

  tower:
    tier: high
    mac: "a8:a1:59:00:02:02"
    min_on: 10m
    watts: { off: 2, idle: 95, busy: 450 }

guests:
  # The model has the graphics card of tower, so it stays there. It is shut down before tower sleeps, and
  # started by the next request.
  - match: { tag: gpu }
    prefer: [tower]
    otherwise: shutdown

  - match: { any: true }
    prefer: [mini]

# Updates, once a week.
policies:
  - name: updates
    hosts: [tower]
    run: [{ from: "Sun 04:00", for: 1h }]
