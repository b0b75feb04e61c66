# /etc/spot/spot.yaml: how spot reaches the cluster and acts on it. When hosts are on is
# defined in the policies. Relative paths start at this file's folder. An unknown key is refused.
# After a change: `spot check /etc/spot/spot.yaml`, then `systemctl reload spot`. `state`, `socket`, `clock` and
# new or changed credentials need a restart. `spot schema config` prints a schema of this file for editors.

# Every host by the owner's name, with its own address: spot asks each host itself for its guests and its
# quorum, and sends it its own power-off. A host of the cluster that is missing here is never powered off.
# Hosts are contacted in this order, the one in `here` first.
hosts:
  host1:
    url: https://192.168.1.11:8006
    # SHA-256 fingerprints of its certificate, as `pvenode cert info` on the host shows them. There may be
    # several, because PVE renews its certificates about every two years.
    pins:
      - "3A:41:0E:6D:52:9C:77:18:B0:F3:2D:64:AE:95:01:CC:8B:1F:E0:36:5A:D9:47:82:6E:13:FB:C4:90:2B:75:D8"
  host2:
    url: https://192.168.1.12:8006
    # A certificate of a public CA (ACME) is renewed too often for a pin. Write the name in it instead, and the
    # CAs of this system verify it.
    # certificate_name: host2.example.org
    pins:
      - "91:5C:0B:E2:7F:38:A6:44:DD:10:63:8E:B9:27:F5:0C:46:9A:D1:3B:82:EE:54:07:C8:6F:1D:A3:70:B5:29:F4"
  host3:
    url: https://192.168.1.13:8006
    # PVE's own name of it (its node name), if it differs. A policy may contain it instead.
    # node: pve3
    pins:
      - "C7:28:94:5F:0A:E3:6B:D2:11:8D:F9:40:75:AC:36:1E:E8:53:02:9B:BF:64:DA:17:4C:80:F1:3D:A9:66:2E:05"

# Instead of pins: the cluster's own authority, copied from /etc/pve/pve-root-ca.pem. It has signed the
# certificates that PVE gives every host, also renewed ones. Pins may be added for a host with a certificate
# from elsewhere.
# Verification cannot be disabled.
# ca: pve-root-ca.pem

# For a single host that is in no cluster. It has no votes to keep, so it may be powered off if spot runs on
# another machine. Before each power-off the host must confirm that it is in no cluster. Each further
# standalone host gets a file of its own, such as /etc/spot/lab/spot.yaml for the service `spot@lab`.
standalone: false

# An API token of PVE, preferably of a separate user (`spot rights` prints the commands that create both). Its secret
# is in a credential, in another file or in an environment variable; exactly one of the three.
# A credential is a file in the folder `credentials` beside this one, which only root can read (chmod 600):
# the unit hands all of them to the service when it starts. Any other file must belong to the service's user.
token:
  id: "spot@pve!spot"
  credential: pve-token
  # file: token
  # env: SPOT_TOKEN

# dry-run (default): only report what would be done; your own commands are carried out after a confirmation.
# act: do it.
mode: dry-run

# Where spot itself runs, so that it never powers off its own machine: a host of this file,
# `{ vmid: 105 }` for a guest, or `outside` for a machine outside the cluster.
# Without this key nothing is powered off.
here: host1

# The journal and its lock. A local disk, not the cluster's own storage.
state: /var/lib/spot

# The socket by which `spot status`, `spot up` and the other commands reach the service.
socket: /run/spot/spot.sock

# The folder of policies. Also `policies: { folder: /etc/spot/policies }`.
policies: /etc/spot/policies

# Or a branch of a git repository, which is fetched by the `git` program. A commit is taken whole or not
# at all; after a bad one the last good one stays in force, also after restarts, and the error is reported once. Passwords
# and tokens do not belong in this file: use a credential helper of git for https, and a key for ssh.
# The service runs as user `spot`, whose home is /var/lib/spot: /var/lib/spot/.gitconfig and
# /var/lib/spot/.ssh (keys, known_hosts, config) are its own. Without `key` and `known_hosts` ssh uses
# those. It never prompts, so the server's key must be known beforehand: `ssh-keyscan HOST` shows
# it; compare it with the fingerprint that the server's owner publishes, and add it to `known_hosts`.
# policies:
#   git: "git@git.example.org:ada/home.git"   # also https://…, ssh://…, or the full path of a repository here,
#                                             # but not under /home or /root, which the service does not see
#   branch: main                              # the default
#   path: policies/                           # the default; `.` for the top, or a single file
#   every: 2m                                 # the default; after failures less often, at most every 30 min
#   key: { credential: policies-key }         # or a file
#   known_hosts: known_hosts
#   # Only commits that one of these has signed: `signers` as ssh-keygen(1) describes ALLOWED SIGNERS, or
#   # `keyring`, public keys as `gpg --export` writes them. A rewritten branch is then taken only if its
#   # commit is younger than the one in force.
#   verify: signed
#   signers: allowed_signers
#   # `POST /hooks/policies` on the page's address fetches at once, as GitHub, Gitea, Forgejo and GitLab
#   # call it; this secret (16 characters or more) is what they sign with (GitLab: its signing
#   # token `whsec_…`, or its secret token). Also `env` or `credential`.
#   hook: { file: hook-secret }

# check (default): ask systemd whether the wall clock is synchronised, and power nothing off while it is
# not. trust: rely on the clock without checking it.
clock: check

# Wake-up packets go to these addresses and nowhere else, whatever the policies say. For tests.
# wake_only: ["127.0.0.1:18009"]

# An external monitor that alerts you when spot stops: this URL is called (GET) after each turn, at most
# this often, without delaying the service. Without `every`, calls are at least 20 s apart.
# (Anyone who knows the URL can ping it in place of spot: `url: { file: dead-man-url }` keeps it out of this file,
# which every user of this machine can read. URLs of checks and notices may be stored likewise; see `token`.)
# dead_man: { url: "https://hc.example.org/ping/spot", every: 1m }

# Checks for `busy_while` in a policy, run before its host would be drained. For a command exit code 0 means "in
# use" and 1 "not in use"; for a URL status 200 and 204. Any other result (also 404), or none
# within the limit, counts as in use. `{host}` stands for the host's name (also in $SPOT_HOST). A command
# gets only PATH, HOME, LANG, LC_ALL, TZ and SSH_AUTH_SOCK of the service's environment, and no secrets.
# checks:
#   ssh-sessions: { run: [/usr/local/lib/spot/ssh-sessions, "{host}"], within: 10s }

# Commands and URLs that a policy may name as `before_off` and `after_on` of a host. A command succeeds with exit
# code 0; a URL gets a POST and succeeds with a status of 2xx. `within` is 2m by default and 30m at most.
# `{host}` and the environment are as for checks, and $SPOT_HOOK is `before_off` or `after_on`. After a
# restart of spot a hook may run a second time, so write it such that this does no harm.
# hooks:
#   drain-node: { run: [/usr/local/lib/spot/drain-node, "{host}"], within: 10m }
#   mount-disks: { url: "https://automation.example.org/hooks/mount-{host}" }

# Machines beside the cluster: how to see that each serves (`pbs`, `tcp` or `url`), and how it is shut down.
# A policy names them under `hosts:`. docs/machines.md explains this key and the next.
# machines:
#   backup: { pbs: "https://192.168.1.20:8007", token: { id: "spot@pbs!spot", file: pbs-token } }
#   filer: { tcp: "192.168.1.21:2049", off: { run: [/usr/bin/ssh, root@192.168.1.21, poweroff] } }

# Ways to switch a host or machine on, and to measure it: `wake: { by: [packet, bmc3] }`, `watts: { from: plug3 }`.
# ways:
#   bmc2: { ipmi: 192.168.1.32, user: spot, password: { file: bmc-password } }
#   bmc3: { redfish: "https://192.168.1.33", user: spot, password: { file: bmc-password } }
#   plug3: { tasmota: "http://192.168.1.43", off_below: 8 }

# The web page: the state of the cluster with its reasons, the coming windows and the history. Without this key
# there is none. It uses plain HTTP: outside this machine or a network that you trust, put a proxy with
# TLS in front of it (Caddy, nginx, Traefik), which must pass on the `Host` header.
# It shows nothing without a login. Users with the password can see the cluster, switch hosts on and
# off, and drain, release, freeze and unfreeze them. The password is in a file (chmod 600, and chown to
# the service's user, `spot`), in the environment or in a credential, like the token's secret.
# page:
#   listen: "127.0.0.1:8010"
#   # password: { file: page-password }
#   # url: https://spot.example.org   # where browsers reach it; for "Start anyway" at a closed door
#   # Host names under which browsers open it. Addresses, names without a dot, and names that end in .local,
#   # .lan, .home, .home.arpa, .internal or .localhost are always accepted; any other
#   # name is refused, because otherwise a foreign web site could read the page through its visitors' browsers.
#   # A monitor that sends the password or an API token as its bearer token may use any name.
#   # names: [spot.example.org]
#   # Lets everybody who reaches it read the pages, `/summary` and `/metrics`, including the bookings
#   # that show when nobody is at home. Otherwise monitors need the password or an API token for more than `/ok`.
#   # private: false
#   # The address of a proxy in front of it (or a list), whose `X-Forwarded-For` is trusted. Otherwise
#   # all its visitors count as one client, and wrong passwords or many requests of one delay the others.
#   # proxies: 127.0.0.1

# Doors: a guest or a host that is on while it is used. A reverse proxy requests `/door/llm` at the page's
# address before each request, and scripts can, too; docs/doors.md has the configuration for nginx, Caddy and
# Traefik. The first request wakes the host and starts the guest, each later one keeps it on, and `idle` after
# the last one the host sleeps again. Each door has its own token (16 characters or more, for example from
# `openssl rand -hex 16`), in a file, in the environment, in a credential, or here.
# doors:
#   llm: { guest: 200, idle: 20m, token: { file: door-llm } }
#   render: { host: host3, idle: 1h, token: { credential: door-render } }
#   # It listens itself and passes TCP connections on; that needs neither token nor page.
#   ssh: { host: host3, listen: "0.0.0.0:2222", to: "192.168.1.13:22", idle: 20m }
#   # It counts as open only once this URL (or HOST:PORT) responds.
#   chat: { guest: 201, token: { file: door-llm }, answers: "http://192.168.1.61:8080/health" }
#   # While the guest is off, a request at its own address starts it; that needs raw-frames.conf. Every door
#   # takes `ignore`, for monitors.
#   tv: { guest: 202, address: 192.168.1.62, ports: [8096, 27015/udp], ignore: [192.168.1.5] }

# Signals: values for `when: "builds > 0"` and `rest_when: "mains = battery"` in policies. Each is read
# every 10 s (GitHub without a token 5m, aWATTar 20m), or at the interval in `every` (5s to 1h). `json` is a pointer
# to the value in the response (RFC 6901), `token` is sent as bearer token. `nut` is a UPS and its server (port 3493), by default its
# `ups.status`, which is `online` or `battery`; `variable` selects another. docs/recipes.md has more sources.
# `list` reads a list with times, and `post` sends a body: docs/prices.md.
# signals:
#   builds: { url: "https://gitlab.example.org/api/v4/projects/7/jobs?scope[]=pending&scope[]=running", token: { file: ci-token } }
#   price: { url: "http://192.168.1.5:8123/api/states/sensor.price", json: /state, token: { file: ci-token }, every: 1m }
#   mains: { nut: ups@192.168.1.5 }
#   charge: { nut: ups@192.168.1.5, variable: battery.charge }

# What a kilowatt-hour costs, for the savings that `spot status` and the page show. The energy is measured or
# estimated, as the `watts` of each host's policy say. `per_kwh` may also be the name of a signal.
# The short forms are `0.32` and `0.32 EUR`.
# price: { per_kwh: 0.32, currency: EUR }

# Home Assistant, by MQTT: each host with its reason, quorum, spare votes and blocks, announced by discovery.
# With `switches` a host that may sleep is a switch: on is `spot up`, off is `spot down`, with the same
# safety check; in `mode: dry-run` a switch does nothing. MQTT is sent without TLS: use a broker in your own
# network. Every client that may publish there can switch hosts.
# home_assistant:
#   broker: "192.168.1.5:1883"
#   # user: spot
#   # password: { credential: mqtt }
#   # switches: true
#   # discovery: homeassistant

# Notices about problems that need a person, by any number of channels: ntfy, Gotify, a webhook or mail.
# Simultaneous problems form one notice, and their end is reported too. After a restart current problems are
# reported again. `spot notify` sends a test notification by every channel. A token or password is in a file
# (chmod 600), in the environment or in a credential, as above.
#  severity: warning    the lowest severity that is sent: remark, warning (default) or urgent
#  only: [...]          only these kinds: quorum, hosts, guests, policies, service, holds
#  quiet: {...}         in these hours only urgent notices are sent, the others afterwards
# notices:
#   - ntfy: "https://ntfy.sh/a-secret-topic"
#     # token: { credential: ntfy }
#     quiet: { from: "22:00", to: "07:00" }
#   # - gotify: "https://gotify.example.org"
#   #   token: { file: gotify-token }
#   - webhook: "https://chat.example.org/hooks/homelab"
#     # JSON, in whose strings {cluster}, {severity}, {state} (begun or over), {at}, {title} and {text} are
#     # replaced; without a template all of them are sent. `token` is sent as bearer token.
#     template: '{"text": "{title}: {text}"}'
#     severity: urgent
#     only: [quorum, hosts]
#   - mail: { server: "smtp.example.org:587", from: "spot@example.org", to: ["me@example.org"] }
#     # tls: wrapped (default at port 465), starttls (default) or none, for a server on this machine.
#     # user: spot
#     # password: { credential: smtp }
