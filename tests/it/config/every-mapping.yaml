# A valid spot.yaml in which each kind of mapping stands once.
hosts:
  host1:
    url: https://127.0.0.1:8006
    pins: "11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11:11"
token: { id: "spot@pve!spot", file: token }
here: { vmid: 105 }
wake_only: ["127.0.0.1:18009"]
policies: { git: /srv/git/home.git, key: { credential: policies-key }, hook: { file: hook } }
machines:
  backup: { pbs: "https://127.0.0.1:8007", token: { id: "spot@pbs!spot", file: pbs-token } }
  filer: { tcp: "127.0.0.1:2049", off: { run: [/bin/true] } }
  nas: { url: "http://127.0.0.1:81", token: { file: nas }, off: { url: "http://127.0.0.1:81/off" } }
ways:
  bmc: { ipmi: 127.0.0.1, user: spot, password: { file: bmc } }
  plug: { on: { url: "http://127.0.0.1:82/on" }, watts: { url: "http://127.0.0.1:82", json: /w } }
page: { listen: "127.0.0.1:8010", password: { file: page }, tokens: { ci: { file: ci } } }
doors:
  llm: { guest: 200, token: { file: door }, ignore: [{ agent: Uptime-Kuma }] }
signals:
  tariff: { url: { file: tariff }, list: { at: /data, start: s, value: v } }
checks:
  ssh: { run: [/bin/true] }
hooks:
  drain: { run: [/bin/true] }
price: { per_kwh: 0.32, currency: EUR }
notices:
  - mail: { server: "127.0.0.1:25", from: a@example.org, to: b@example.org }
    quiet: { from: "22:00", to: "07:00" }
home_assistant: { broker: "127.0.0.1:1883" }
dead_man: { url: "http://127.0.0.1:83" }
