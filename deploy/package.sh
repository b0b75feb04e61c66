#!/usr/bin/env bash
# Builds the Debian package: the program, its generated man pages and completions, the unit.
#
#   deploy/package.sh                  for this machine's architecture
#   deploy/package.sh amd64 arm64      for each of these; a Raspberry Pi is arm64
#   deploy/package.sh --no-build       with an existing program in target/dist
#   deploy/package.sh --revision 2     the same version, packaged again
#   deploy/package.sh --fast           packed less tightly, for tests
#
# Missing tools except Rust are installed if this user may do that, and otherwise named. The package needs
# the glibc that it is built with: build on Debian 12 for PVE 8 and later. Each line of standard output
# names one package.

set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

say() { printf '%s\n' "$*" >&2; }
usage() { sed -nE '2,/^$/s/^# ?//p' "$0" >&2; exit 2; }

case $(uname -m) in
    x86_64) own=amd64 ;;
    aarch64) own=arm64 ;;
    *) say "there are packages for amd64 and arm64, and this machine is $(uname -m)"; exit 2 ;;
esac
build=yes revision=1 fast='' architectures=()
while [ $# -gt 0 ]; do
    case $1 in
        amd64 | arm64) architectures+=("$1") ;;
        --target) # The same with Rust's names.
            case ${2:-} in
                x86_64-*) architectures+=(amd64) ;;
                aarch64-*) architectures+=(arm64) ;;
                *) usage ;;
            esac
            shift
            ;;
        --no-build) build='' ;;
        --fast) fast=--fast ;;
        --revision) revision=${2:?--revision needs a number}; shift ;;
        *) usage ;;
    esac
    shift
done
if [ "${#architectures[@]}" = 0 ]; then architectures=("$own"); fi

triple() { case $1 in amd64) echo x86_64-unknown-linux-gnu ;; arm64) echo aarch64-unknown-linux-gnu ;; esac; }

# --- requirements ---------------------------------------------------------------------------------

missing=()
need() { command -v "$1" >/dev/null || missing+=("${@:2}"); }

need cc gcc libc6-dev
need dpkg-shlibdeps dpkg-dev
for architecture in "${architectures[@]}"; do
    case $architecture in
        "$own") ;;
        arm64) need aarch64-linux-gnu-gcc gcc-aarch64-linux-gnu libc6-dev-arm64-cross ;;
        amd64) need x86_64-linux-gnu-gcc gcc-x86-64-linux-gnu libc6-dev-amd64-cross ;;
    esac
done
if [ "${#missing[@]}" != 0 ]; then
    if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
        say "missing: ${missing[*]}. Install them as root: apt-get install ${missing[*]}"
        exit 1
    fi
    say "installing ${missing[*]}"
    apt-get update -q >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends "${missing[@]}" >&2
fi
command -v cargo >/dev/null || PATH="$HOME/.cargo/bin:$PATH"
if ! command -v cargo >/dev/null; then
    say "missing: Rust. Install it from https://rustup.rs"
    exit 1
fi
if ! command -v cargo-deb >/dev/null; then
    say "installing cargo-deb"
    cargo install --locked cargo-deb >&2
fi
library() { [ -d "$(rustc --print sysroot)/lib/rustlib/$1/lib" ]; }
for architecture in "${architectures[@]}"; do
    target=$(triple "$architecture")
    if library "$target"; then continue; fi
    if ! command -v rustup >/dev/null || ! rustup target add "$target" >&2; then
        say "missing: Rust's library for $architecture. Install it: rustup target add $target"
        exit 1
    fi
done

# --- the packages ----------------------------------------------------------------------------------

export CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=${CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER:-aarch64-linux-gnu-gcc}
export CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER=${CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER:-x86_64-linux-gnu-gcc}

# Man pages do not depend on the architecture, so a program that runs here generates them.
folder=${CARGO_TARGET_DIR:-target}
profile=release
case " ${architectures[*]} " in *" $own "*) profile=dist ;; esac
if [ -n "$build" ]; then cargo build --locked --package spot --profile "$profile" >&2; fi
spot=$folder/$profile/spot
made=target/package
rm -rf "$made"
mkdir -p "$made"
"$spot" man --to "$made/man"
for shell in bash zsh fish; do "$spot" completions "$shell" >"$made/spot.$shell"; done

# Debian requires a changelog in its own format. It has the date of the commit, if there is one.
version=$(sed -nE 's/^version = "(.*)"$/\1/p' Cargo.toml)
maintainer=$(sed -nE 's/^maintainer = "(.*)"$/\1/p' Cargo.toml)
cat >"$made/changelog" <<CHANGELOG
spot ($version-$revision) stable; urgency=medium

  * Version $version. See /usr/share/doc/spot/CHANGELOG.md for its changes.

 -- $maintainer  $(git log -1 --format=%cD 2>/dev/null || date --rfc-email)
CHANGELOG

for architecture in "${architectures[@]}"; do
    target=()
    if [ "$architecture" != "$own" ]; then
        target=(--target "$(triple "$architecture")")
        if [ -n "$build" ]; then cargo build --locked --package spot --profile dist "${target[@]}" >&2; fi
    fi
    cargo deb --no-build --profile dist --deb-revision "$revision" $fast "${target[@]}"
done
