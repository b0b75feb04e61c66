#!/bin/bash
# Tests the package from its first start to its removal, as root in a Debian booted by systemd, with
# a simulated cluster on loopback. tests/package.sh installs this script as a unit and reads its
# results.
#
# Each check adds a line to /claims, `good` or `bad` with a description; /claims.log has all other
# output.

exec >/claims.log 2>&1
set -x
cd / || exit 1
claim() {
    local what=$1
    shift
    if "$@"; then echo "good $what" >>/claims; else echo "bad $what" >>/claims; fi
}

cat >/world.yaml <<'END'
cluster: booted
hosts:
  - { name: host1, votes: 2, mac: "a8:a1:59:00:00:01", always_on: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", state: off, boot_seconds: 6, api_seconds: 2 }
tokens:
  - { id: "spot@pve!spot", secret: "11111111-2222-3333-4444-555555555555" }
END

claim "it installs under systemd" dpkg -i /first.deb
claim "before init there is nothing to start, which is no failure" systemctl start spot
claim "and nothing runs" [ "$(systemctl is-active spot)" = inactive ]

# The configured hosts cannot be reached from here, but the service must keep running.
example=/usr/share/doc/spot/examples/spot.yaml
if [ -e "$example.gz" ]; then gunzip "$example.gz"; fi
cp "$example" /etc/spot/spot.yaml
install -m 600 /dev/stdin /etc/spot/credentials/pve-token <<<11111111-2222-3333-4444-555555555555
claim "it starts with the example as it is" systemctl start spot
claim "and runs with it" [ "$(systemctl is-active spot)" = active ]
systemctl stop spot
rm /etc/spot/spot.yaml /etc/spot/credentials/pve-token

exec 3< <(spot simulate --world /world.yaml --listen 127.0.0.1:18006 --magic 127.0.0.1:18009)
pin=
while read -r line <&3; do
    case $line in
        host1\ *https*) pin=${line##* } ;;
        serving*) break ;;
    esac
done
export SECRET=11111111-2222-3333-4444-555555555555
claim "init writes what the service needs" spot init --yes --url https://127.0.0.1:18006 \
    --fingerprint "$pin" --token-env SECRET --mac host2=a8:a1:59:00:00:02 --wake-only 127.0.0.1:18009
unset SECRET

# Users may try a command as root before the first start.
claim "a host is woken before the service runs" spot up host2 --for 10m --yes
claim "the service starts" systemctl enable --now spot
claim "and runs" systemctl is-active spot
policies() { local said; said=$(spot status) && ! grep "no policy" <<<"$said"; }
claim "it knows its policies from its first turn on" policies
claim "as a user of its own" [ "$(stat -c %U "/proc/$(systemctl show -P MainPID spot)")" = spot ]
claim "it answers, and reaches the cluster by systemd's credential" spot up host2 --for 1h --yes
before=$(systemctl show -P MainPID spot)

# logs UNIT TEXT waits for a line of the unit; shows TEXT OPTION… looks for one in the status.
logs() { grep -qm 1 "$2" < <(timeout 60 journalctl -u "$1" -f -n all -o cat); }
shows() { local said; said=$(COLUMNS=1000 spot "${@:2}" status) && grep "$1" <<<"$said"; }
echo 'price: 0.32 EUR' >>/etc/spot/spot.yaml
claim "the status names a changed spot.yaml" shows "systemctl reload spot"
claim "it is reloaded" systemctl reload spot
claim "and takes the change" logs spot "it changes: price"
echo 'moed: act' >>/etc/spot/spot.yaml
claim "the reload of a faulty file fails" bash -c "! systemctl reload spot"
claim "and keeps the old one" logs spot "still runs on the old"
claim "the status works, and names the fault" shows "unknown key"
sed -i '$d' /etc/spot/spot.yaml
install -m 600 /dev/stdin /etc/spot/credentials/phone <<<0123456789abcdef
echo 'page: { listen: "127.0.0.1:18010", tokens: { phone: { credential: phone } } }' >>/etc/spot/spot.yaml
claim "a new credential needs a restart" bash -c "spot reload | grep 'systemctl restart spot'"
claim "the lease has lasted" shows "for root"
claim "in the same process" [ "$(systemctl show -P MainPID spot)" = "$before" ]

lab=(--config /etc/spot/lab/spot.yaml)
claim "init writes a second service" env SECRET=11111111-2222-3333-4444-555555555555 \
    spot "${lab[@]}" init --yes --url https://127.0.0.1:18006 --fingerprint "$pin" \
    --token-env SECRET --mac host2=a8:a1:59:00:00:02 --wake-only 127.0.0.1:18009
claim "which starts beside the first" systemctl start spot@lab
echo 'price: 0.32 EUR' >>/etc/spot/lab/spot.yaml
claim "its status names its own unit" shows "systemctl reload spot@lab" "${lab[@]}"
claim "it is reloaded by that name" systemctl reload spot@lab
claim "and takes its change" logs spot@lab "it changes: price"
systemctl stop spot@lab

claim "it is upgraded while it runs" dpkg -i /second.deb
claim "and the new one runs" systemctl is-active spot
claim "which is another process" [ "$(systemctl show -P MainPID spot)" != "$before" ]
claim "it has never failed" [ "$(systemctl show -P NRestarts spot)" = 0 ]
claim "it can be removed while it runs" dpkg --remove spot
claim "and has ended" [ "$(systemctl is-active spot)" != active ]
claim "it is installed again" dpkg -i /second.deb
claim "and is still enabled" systemctl is-enabled spot
claim "and runs again" systemctl is-active spot
claim "but the one that its owner had stopped does not" [ "$(systemctl is-active spot@lab)" != active ]
claim "it is purged" dpkg --purge spot
claim "and is no longer enabled" [ ! -L /etc/systemd/system/multi-user.target.wants/spot.service ]
journalctl -u spot --no-pager
sync
systemctl poweroff
