//! What `spot init` asks and finds.

use super::Row;

pub const ROWS: &[Row] = &[
    ("writes", "This writes {file}.", ""),
    ("overwrite", "{file} exists. Overwrite it?", ""),
    ("exists", "{file} exists and stays as it is; --overwrite replaces it and keeps a copy", ""),
    ("stays", "{file} stays as it is, and nothing was done", ""),
    (
        "policies",
        "There are policies in {folder} already ({file}), so no starter policy is written.",
        "",
    ),
    // The first host, and the token.
    ("url", "The address of any host's API, such as https://192.168.1.11:8006", ""),
    (
        "certificate/differs",
        "{url} has a certificate that does not match --fingerprint: expected {given}, shown {shown}",
        "if the host's certificate was renewed, give the new fingerprint; if not, another machine answers in its place",
    ),
    (
        "certificate",
        "{url} shows a certificate with the SHA-256 fingerprint\n  {shown}",
        "Compare it on the host itself: `pvenode cert info`, or System → Certificates in PVE. Look at pveproxy-ssl.pem if it exists, otherwise at pve-ssl.pem, and not at the CA.",
    ),
    ("certificate/same", "Does the host show the same fingerprint?", ""),
    (
        "certificate/strange",
        "the fingerprints differ, so another machine answers in place of {url}; no token was sent",
        "",
    ),
    (
        "token/needed",
        "spot needs an API token of PVE.",
        "Begin with a read-only one: `spot rights --read-only` prints the commands that create it. Later `spot rights HOST…` adds the rights to act; HOST… are the hosts that may sleep.",
    ),
    ("token", "The token's name", ""),
    ("secret", "The token's secret (not shown)", ""),
    ("secret/none", "--token-env: the environment variable `{name}` holds no secret", ""),
    (
        "secret/words",
        "the secret holds more than one word",
        "enter only the `value` that `pveum user token add` showed",
    ),
    (
        "token/refused",
        "{url} refuses this token",
        "check its name and secret; `pveum user token list USER` shows when it expires, and `pveum user token modify USER NAME --expire 0` removes the expiry date",
    ),
    ("token/odd", "`{text}` is not a token ID; write USER@REALM!NAME, such as spot@pve!spot", ""),
    // The cluster.
    ("unread", "the cluster could not be read", ""),
    ("no_hosts", "the API at {url} lists no hosts", ""),
    (
        "no_cluster",
        "the host at {url} shows no cluster, but is not known to be standalone: {why}",
        "`pvecm status` and `systemctl status pve-cluster corosync` there show what is wrong",
    ),
    (
        "no_certificate",
        "{url} does not show the certificate of {host}; start {host} and try again",
        "",
    ),
    ("cluster", "This is the cluster {cluster}: {members}.", ""),
    ("no_cluster/others", "its corosync.conf also names {others}", ""),
    ("standalone", "This is {host}, which is in no cluster.", ""),
    ("flag/twice", "{flag} is given twice for {host}; give it once", ""),
    ("flag/unknown", "{flag} names {host}, but the cluster has {known}", ""),
    ("door/found", "{host} is at {url}, with the certificate that the cluster knows.", ""),
    ("door", "The address of {host}'s API", ""),
    (
        "door/other",
        "{url} is not {host}: it shows the certificate {shown}, but that of {host} is {known}",
        "",
    ),
    ("door/unresolved", "{url} has a host name that cannot be resolved ({why})", ""),
    ("door/unknown", "the cluster does not know the certificate of {host}", ""),
    // Where spot runs.
    ("here", "Where does spot itself run: a host, the VMID of a guest, or outside", ""),
    ("here/host", "This machine has the address {address}, so it is {host}.", ""),
    ("here/guest", "This machine has the network card {mac} of guest {guest}.", ""),
    ("here/outside", "This machine's addresses and network cards match no host and no guest.", ""),
    ("here/unsure", "spot could not check every guest, so this machine may be one of them.", ""),
    ("here/odd", "`{text}` is not a host ({known}), a VMID or `outside`", ""),
    // The hosts.
    (
        "tier",
        "Tier of {host} ({why}): low (always on), medium (sometimes on), high (usually off)",
        "",
    ),
    ("tier/odd", "`{text}` is not a tier; write low, medium or high", ""),
    (
        "tier/none_low",
        "no host is of tier low, so none would stay on; give --tier HOST=low to the always-on one",
        "",
    ),
    (
        "tier/standalone",
        "spot cannot wake {host} while it runs on it; run it on another machine",
        "or give --tier {host}=low to keep {host} on",
    ),
    ("mac", "MAC address of {host} for Wake-on-LAN ({why}), or {none}", ""),
    ("mac/asks", "Asking {host} for its network cards; that takes up to 11 seconds.", ""),
    (
        "rest_now",
        "{hosts} on now. Usually a host that you switch on by its button stays on for four hours. Should spot instead power such a host off whenever it is outside its schedule?",
        "",
    ),
    (
        "wake_only",
        "This cluster is a simulated one (on loopback). Where does it receive magic packets (ADDRESS:PORT), or none",
        "",
    ),
    ("clock/odd", "--clock is `check` or `trust`, not `{text}`", ""),
    ("timezone/odd", "--timezone: there is no zone `{text}`; write one like {meant}", ""),
    // The votes.
    (
        "votes",
        "PVE gives each host one vote, and the cluster works only with more than half of all votes. So {off} of these {all} hosts may be off at a time.",
        "",
    ),
    (
        "votes/ask",
        "Show how to change the votes so that more hosts may sleep? Nothing is changed.",
        "",
    ),
    (
        "votes/later",
        "`spot quorum --advise` shows how to change the votes so that more hosts may sleep.",
        "",
    ),
    ("votes/failed", "spot cannot advise on the votes now: {why}", ""),
    // Questions in general, and the end.
    (
        "no_terminal",
        "there is no terminal for questions, so these options are required:",
        "(--yes accepts the suggested values)",
    ),
    ("needed", "An answer is needed here.", ""),
    ("menu/odd", "Answer with a number from 1 to {last}.", ""),
    ("interrupted", "cancelled", ""),
    ("ended", "the input ended before all questions were answered", ""),
    ("given_up", "cancelled; nothing was done", ""),
    ("secret/long", "that is too long for a secret", ""),
    ("doctor", "This is what spot doctor reports:", ""),
    (
        "next",
        "Next: review {policy}, then {start} and see `spot plan`. `spot setup` leads through the remaining steps.",
        "",
    ),
];
