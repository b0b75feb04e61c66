#!/bin/sh
# Creates the user, the token and the roles that spot needs in Proxmox VE, and nothing else.
#
#   rights.sh [--user spot@pve] [--token spot] [--hibernate STORAGE]... [--print] NODE...
#   rights.sh [--user spot@pve] [--token spot] [--print] --read-only
#
# NODE is each host that spot may put to sleep, by PVE's own name. Leave out the hosts that are always
# on (tier low): without Sys.PowerMgmt there, PVE itself refuses to power them off. --hibernate adds
# the permissions to hibernate VMs that PVE saves to STORAGE. --print only shows the commands.
# --read-only grants only the rights to look, for a dry run; a later run with NODE... adds the others.
#
# Run it as root on any host of the cluster. It may be run again: roles and grants are set again, and an
# existing token is unchanged. The secret of a new token is shown once, at the end. Use a separate
# user for spot: a grant on a path replaces the rights that an account inherits there.
set -eu

user=spot@pve
token=spot
states=
print=
read_only=
nodes=

usage() {
    echo "$1" >&2
    exit 2
}

while [ $# -gt 0 ]; do
    case $1 in
        --user | --token | --hibernate)
            [ $# -ge 2 ] || usage "$1 needs a value"
            case $1 in
                --user) user=$2 ;;
                --token) token=$2 ;;
                --hibernate) states="$states $2" ;;
            esac
            shift
            ;;
        --print) print=yes ;;
        --read-only) read_only=yes ;;
        -h | --help) sed -n '2,/^set/s/^# \{0,1\}//p' "$0"; exit 0 ;;
        -*) usage "there is no option $1" ;;
        *) nodes="$nodes $1" ;;
    esac
    shift
done
if [ -n "$read_only" ]; then
    [ -z "$nodes$states" ] || usage "--read-only switches nothing off: leave out hosts and --hibernate"
else
    [ -n "$nodes" ] || usage "name the hosts that spot may put to sleep, or give --read-only"
fi
case $user in *@*) ;; *) usage "--user is a name and a realm, such as spot@pve" ;; esac
for word in $user $token $states $nodes; do
    case $word in *[!A-Za-z0-9@._-]*) usage "\`$word\` is no name of PVE's" ;; esac
done

# A person's account would lose its other rights for guests and hosts.
may() { pveum user permissions "$user" --output-format json 2>/dev/null | grep -qE "\"($1)\""; }
if [ -z "$print" ] && may 'VM.Allocate|VM.Console|Sys.Modify'; then
    usage "$user may do much that spot never does: it is a person's account. Leave out --user, or name a new one"
fi
# Grants only add, so the rights of an earlier run would stay.
if [ -z "$print" ] && [ -n "$read_only" ] && may 'Sys.PowerMgmt|VM.PowerMgmt|VM.Migrate'; then
    usage "$user may act already, and would keep those rights: name a new --user"
fi

# The quotes keep an interactive shell from reading the `!`.
allow() {
    if [ -n "$print" ]; then
        echo "pveum acl modify $1 --roles $2 $3 '$4'"
    else
        pveum acl modify "$1" --roles "$2" "$3" "$4"
    fi
}

# Existing entries are set again, missing ones are created.
role() {
    if [ -n "$print" ]; then
        echo "pveum role add $1 --privs $2"
    else
        pveum role modify "$1" --privs "$2" 2>/dev/null || pveum role add "$1" --privs "$2"
    fi
}

# The token has the intersection of its own rights and its user's, so both get each role.
grant() {
    allow "$1" "$2" --users "$user"
    allow "$1" "$2" --tokens "$user!$token"
}

role SpotAudit Sys.Audit,Datastore.Audit,Pool.Audit
if [ -n "$read_only" ]; then
    guests=SpotLook
    role SpotLook VM.Audit
else
    guests=SpotGuest
    role SpotNode Sys.Audit,Sys.PowerMgmt
    role SpotGuest VM.Audit,VM.Migrate,VM.PowerMgmt
fi
if [ -n "$states" ]; then
    role SpotHibernate VM.Audit,VM.Migrate,VM.PowerMgmt,VM.Config.Disk
    role SpotStore Datastore.Audit,Datastore.AllocateSpace
fi

# The token policy of PVE 9.3 may require an expiry date: in a year, or as late as it allows.
expire=
options=$(pvesh get /cluster/options --output-format json 2>/dev/null) || options=
lifetime=$(echo "$options" | sed -n 's/.*[^-]max-lifetime"\{0,1\}[:=]"\{0,1\}\([0-9]\{1,18\}\).*/\1/p')
if [ -n "$lifetime" ] || echo "$options" | grep -qE 'require-expiry"?[:=]"?(1|true)'; then
    year=31536000
    if [ -z "$lifetime" ] || [ "$lifetime" -gt $year ]; then lifetime=$year; fi
    expire=$(($(date +%s) + lifetime))
fi

secret=
if [ -n "$print" ]; then
    echo "pveum user add $user"
    echo "pveum user token add $user $token --privsep 1${expire:+ --expire $expire}"
else
    pveum user add "$user" 2>/dev/null || echo "the user $user is there already"
    if ! secret=$(pveum user token add "$user" "$token" --privsep 1 ${expire:+--expire "$expire"} 2>&1); then
        case $secret in
            *"already exists"*) echo "the token $user!$token is there already" ;;
            *) echo "$secret" >&2; exit 1 ;;
        esac
        secret=
    fi
fi

grant / SpotAudit
for node in $nodes; do grant "/nodes/$node" SpotNode; done
grant /vms $guests
if [ -n "$states" ]; then
    grant /vms SpotHibernate
    for store in $states; do grant "/storage/$store" SpotStore; done
fi

if [ -n "$secret" ]; then
    echo "The secret (value) below belongs into spot's credential and nowhere else:"
    echo "$secret"
fi
