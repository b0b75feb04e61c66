#!/usr/bin/env bash
# Installs, upgrades, removes and purges the Debian package in its own Debian root, and starts its
# service there.
#
#   tests/run package                  on Debian 12, as in PVE 8
#   tests/run package --debian 13      on Debian 13, as in PVE 9
#
# Needs root and debootstrap, lintian to check the package, systemd-container to start the service by
# a real systemd, and once the network for the roots, which are kept in target/package-root*.tar.
# PACKAGE_BUILD=no uses the existing program in target/dist.
#
# The last line of standard output is JSON with the numbers of passed and failed checks.

set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2

case "$*" in
    "" | "--debian 12") SUITE=bookworm ;;
    "--debian 13") SUITE=trixie ;;
    *)
        echo "unknown arguments \"$*\"; use --debian 12 or --debian 13" >&2
        exit 2
        ;;
esac
MIRROR=${DEBIAN_MIRROR:-http://deb.debian.org/debian}
kept=$PWD/target/package-root-$SUITE.tar
kept_booting=$PWD/target/package-root-$SUITE-booting.tar
# It takes 40 s on an idle machine.
BOOTED_LIMIT_SECONDS=400
work=$(mktemp -d)
root=$work/root
trap 'rm -rf "$work"' EXIT

passed=0 failed=0
say() { printf '%s\n' "$*" >&2; }
claim() {
    local what=$1
    shift
    if "$@" >"$work/said" 2>&1; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        say "FAILED: $what"
        cat "$work/said" >&2
    fi
}

# --- the packages --------------------------------------------------------------------------------

# Building a package removes the previous one, so each is moved away at once.
options=(--fast)
if [ "${PACKAGE_BUILD:-yes}" = no ]; then options+=(--no-build); fi
made() {
    local package
    package=$(deploy/package.sh "${options[@]}" --revision "$1" | tail -n 1)
    if [ ! -f "$package" ]; then
        say "no package was made"
        return 1
    fi
    mv "$package" "$work/" && echo "$work/$(basename "$package")"
}
first=$(made 1) || exit 1
options+=(--no-build)
second=$(made 2) || exit 1

dpkg-deb --contents "$first" >"$work/contents"
lists() { grep -q "$1" "$work/contents"; }
for path in ./usr/bin/spot ./usr/share/man/man1/spot.1.gz ./usr/share/man/man1/spot-run.1.gz \
    ./usr/share/bash-completion/completions/spot ./usr/share/zsh/vendor-completions/_spot \
    ./usr/share/fish/vendor_completions.d/spot.fish ./usr/lib/systemd/system/spot.service \
    ./usr/lib/systemd/system/spot@.service \
    ./usr/lib/sysusers.d/spot.conf ./usr/lib/tmpfiles.d/spot.conf ./etc/default/spot; do
    claim "the package has $path" lists " $path\$"
done
for path in policies/qdevice/qdevice.yaml policies/local-model policies/homelab.yaml docs/reference/policy.md \
    examples/pre-commit examples/policies-workflow.yaml; do
    claim "the package has $path" lists " ./usr/share/doc/spot/$path"
done
conffiles() { dpkg-deb --info "$first" conffiles | grep -qx /etc/default/spot; }
claim "/etc/default/spot is a conffile" conffiles
if command -v lintian >/dev/null; then
    claim "lintian finds no error" lintian --fail-on error "$first"
else
    say "skipped: lintian is not here to check the package (apt-get install lintian)"
fi

# --- the root ------------------------------------------------------------------------------------

if [ ! -f "$kept" ]; then
    say "making a Debian root"
    debootstrap --variant=minbase "$SUITE" "$work/new" "$MIRROR" >&2 || exit 1
    mkdir -p target && tar -C "$work/new" -cf "$kept.new" . && mv "$kept.new" "$kept"
    rm -rf "$work/new"
fi
mkdir -p "$root" && tar -C "$root" -xf "$kept"
cp "$first" "$root/first.deb"
cp "$second" "$root/second.deb"

# Runs in its own namespaces, so that its processes end with it and never reach the real machine.
inside() {
    unshare --mount --pid --net --uts --ipc --fork --kill-child \
        chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
        sh -c 'mount -t proc proc /proc && "$@"' sh "$@"
}
there() { [ -e "$root$1" ]; }
gone() { [ ! -e "$root$1" ]; }
mode() { [ "$(inside stat -c '%a %U' "$1")" = "$2" ]; }
holds() { grep -q "$2" "$root$1"; }

# --- install -------------------------------------------------------------------------------------

claim "it installs with what it depends on" inside dpkg -i /first.deb
claim "the program runs" inside spot --version
claim "the demo runs" inside spot demo --json
claim "it has a user of its own" inside getent passwd spot
claim "the journal's folder is its user's" mode /var/lib/spot "750 spot"
claim "the secrets' folder is root's alone" mode /etc/spot/credentials "700 root"
claim "no spot.yaml is there before init" gone /etc/spot/spot.yaml
# Without systemd, the units that it depends on are missing; only messages about its own keys count.
verify() { ! systemd-analyze verify --root="$root" spot.service 2>&1 | grep -iE 'unknown|ignoring|failed to parse'; }
exposed() { systemd-analyze security --offline=true --threshold=15 "$root/usr/lib/systemd/system/spot.service"; }
if command -v systemd-analyze >/dev/null; then
    claim "systemd finds nothing wrong with the unit" verify
    claim "the unit is exposed to 1.5 at most" exposed
fi
again() { inside dpkg -i /first.deb; }
claim "installing it again changes nothing" again

# --- what an owner makes of it -------------------------------------------------------------------

echo 'SPOT_OPTIONS="" # mine' >"$root/etc/default/spot"
echo 'mode: dry-run' >"$root/etc/spot/spot.yaml"
echo 'timezone: UTC' >"$root/etc/spot/policies/home.yaml"
echo secret >"$root/etc/spot/credentials/pve-token"
echo journal >"$root/var/lib/spot/journal.db"
echo authority >"$root/etc/spot/pve-root-ca.pem"
echo 'mode: act' >"$root/etc/spot/spot.yaml.old"

# --- upgrade, remove, purge ----------------------------------------------------------------------

claim "it upgrades without a question" inside dpkg -i /second.deb
upgraded() { inside dpkg-query -W -f '${Version}' spot | grep -q -- '-2$'; }
claim "the new one is in place" upgraded
claim "the conffile stays as its owner wrote it" holds /etc/default/spot mine
for file in /etc/spot/spot.yaml /etc/spot/policies/home.yaml /etc/spot/credentials/pve-token \
    /var/lib/spot/journal.db; do
    claim "an upgrade leaves $file" there "$file"
done

claim "it can be removed" inside dpkg --remove spot
claim "the program is gone" gone /usr/bin/spot
for file in /etc/default/spot /etc/spot/spot.yaml /etc/spot/credentials/pve-token \
    /var/lib/spot/journal.db; do
    claim "a removal leaves $file" there "$file"
done

claim "it installs over what was left" inside dpkg -i /second.deb
units=/etc/systemd/system
mkdir -p "$root$units/spot.service.d" "$root$units/spot@lab.service.d"
touch "$root$units"/spot{,@lab}.service.d/spot-setup-raw-frames.conf "$root$units/spot@lab.service.d/own.conf"
claim "and is purged" inside dpkg --purge spot
claim "a purge leaves the owner's drop-in" there "$units/spot@lab.service.d/own.conf"
for file in /etc/default/spot /etc/spot /var/lib/spot /usr/lib/systemd/system/spot.service \
    "$units/spot.service.d" "$units/spot@lab.service.d/spot-setup-raw-frames.conf"; do
    claim "a purge leaves no $file" gone "$file"
done
nobody() { ! inside getent passwd spot; }
claim "a purge leaves no user" nobody

# Policies in a git repository are the owner's work.
claim "it installs once more" inside dpkg -i /first.deb
mkdir -p "$root/etc/spot/policies/.git"
claim "and is purged again" inside dpkg --purge spot
claim "a purge leaves policies under git" there /etc/spot/policies/.git

# --- started by a real systemd -------------------------------------------------------------------

# A root with systemd, booted in namespaces; only its creation needs the network.
if command -v systemd-nspawn >/dev/null; then
    if [ ! -f "$kept_booting" ]; then
        say "making a Debian root that boots"
        mkdir "$work/booting" && tar -C "$work/booting" -xf "$kept" &&
            cp /etc/resolv.conf "$work/booting/etc/" &&
            unshare --mount --pid --fork --kill-child chroot "$work/booting" sh -ec '
                mount -t proc proc /proc
                apt-get update -q
                DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends \
                    systemd systemd-sysv dbus' >&2 || exit 1
        tar -C "$work/booting" -cf "$kept_booting.new" . && mv "$kept_booting.new" "$kept_booting"
        rm -rf "$work/booting"
    fi
    booted=$work/booted
    mkdir "$booted" && tar -C "$booted" -xf "$kept_booting"
    cp "$first" "$booted/first.deb"
    cp "$second" "$booted/second.deb"
    install -m 755 tests/booted.sh "$booted/booted.sh"
    printf '[Unit]\nAfter=multi-user.target\n[Service]\nExecStart=/booted.sh\n' \
        >"$booted/etc/systemd/system/booted.service"
    mkdir -p "$booted/etc/systemd/system/graphical.target.wants"
    ln -s ../booted.service "$booted/etc/systemd/system/graphical.target.wants/"
    # systemd-nspawn needs a /run in memory, which this machine may not have.
    timeout "$BOOTED_LIMIT_SECONDS" unshare --mount --propagation private sh -c '
        mount -t tmpfs tmpfs /run
        exec systemd-nspawn --quiet --boot --register=no --keep-unit --private-network --directory="$1"
        ' sh "$booted" </dev/null >"$work/console" 2>&1
    ended() { grep -qs "^good and has ended" "$booted/claims"; }
    if ! ended || grep -q "^bad" "$booted/claims"; then
        tail -n 20 "$work/console" >&2
        cat "$booted/claims.log" >&2
    fi
    claim "everything was claimed under systemd" ended
    while read -r word what; do claim "$what" [ "$word" = good ]; done <"$booted/claims"
else
    say "skipped: systemd-nspawn is not here to start the service (apt-get install systemd-container)"
fi

printf '{"package":"%s","debian":"%s","bytes":%s,"passed":%s,"failed":%s}\n' \
    "$(basename "$first")" "$SUITE" "$(stat -c %s "$first")" "$passed" "$failed"
[ "$failed" = 0 ]
