//! `spot` powers off the hosts of a Proxmox VE cluster while they are not needed.
//!
//! **Policies** define when hosts should run. In each **turn** the service takes the commands from
//! the inbox, *observes* the cluster, *notices* what changed and *plans* the next requests. The
//! **gate** clears or refuses every request. The service then *advances* the cleared ones (intent
//! on disk, request, answer on disk) and *publishes* a status.
//!
//! Data flows right and down in this diagram.
//!
//! ```text
//! policies ── text::read ──────────► Policy ──────┐
//! PVE, UDP, clock ─ Site::observe ─► Observation ─┼─ plan::plan ─► Plan {moves, blocked, …}
//! journal (SQLite) ────────────────► Ledger ──────┘      │ next requests
//!                                                        ▼
//!           gate::check(requests, under way, seen, bounds) ─► Cleared … | Refusal … | Question …
//! Site::perform ◄── execute::advance ── intent, answer ─► journal
//! ```
//!
//! # Words
//!
//! Each thing has one name, in the code, the journal, the page, the metrics and the README.
//!
//! | word | meaning |
//! |---|---|
//! | host | a physical machine that is a PVE node; `node` is only PVE's own name for it |
//! | machine | a computer beside the cluster (backup server, NAS, PC), treated like a host |
//! | way | how something is switched on: a packet, a BMC, a socket, a URL |
//! | tier | `low` (always on, never powered off by spot), `medium`, `high` |
//! | guest | a VM or container, named by its VMID |
//! | policy | a named rule that keeps hosts on at certain times (`policy::Rule`) |
//! | window | a period in which a policy keeps its hosts on |
//! | lease | a request to keep a host on, usually with an end: `spot up host3 --for 4h` |
//! | signal | a value from outside the cluster that a policy depends on: `when: "builds > 0"` |
//! | door | an HTTP route or a TCP port whose use keeps a guest or host on |
//! | reason | why a host is on: a window, a lease, a vote, a backup, running work |
//! | blocked | why a planned step is not done now; `hold` in the JSON |
//! | frozen | left exactly as it is until `spot unfreeze` |
//! | observation, gap | the state of the cluster as read in one turn; data that could not be read |
//! | question | what the plan or the gate needs beyond the observation of every turn |
//! | evidence | votequorum's runtime state as the members report it |
//! | move | a purpose: wake host3, empty host3, shut down host3, place guest 201 |
//! | request | one call to PVE, or one round of wake-up packets |
//! | gate | the safety check: it knows no policy, and clears or refuses each request |
//! | undertaking | a move that has begun, with its requests in flight |
//! | journal, ledger | the entries on disk; the state they result in |
//! | effect | what an entry changes beyond what it says itself, stored with it |
//!
//! The first lines of each file say what it is for, why, and what it does not know.
//! Cargo and `tests/tidy.rs` enforce the layers.

// Crates of their own: data types, texts, policies, the client and the simulated cluster.
pub use spot_cluster::{self as cluster, request};
pub use spot_site::{self as site, connection_error};
pub use {
    spot_policy as policy, spot_pve as pve, spot_reading as reading, spot_simulated as simulated,
    spot_words as words,
};

// Decisions. A new enum variant must be decided explicitly here, so wildcard arms are forbidden.
#[warn(clippy::wildcard_enum_match_arm)]
pub mod gate;
#[warn(clippy::wildcard_enum_match_arm)]
pub mod ledger;
#[warn(clippy::wildcard_enum_match_arm)]
pub mod plan;
#[warn(clippy::wildcard_enum_match_arm)]
pub mod reasons;
#[warn(clippy::wildcard_enum_match_arm)]
pub mod undertaking;
// Input and output.
pub mod checks;
pub mod journal;
pub mod machines;
pub mod process_group;
pub mod signals;
pub mod sources;
pub mod wake;
// The service.
pub mod execute;
pub mod service;
pub mod status;
// User interfaces.
pub mod assistant;
pub mod cli;
pub mod config;
pub mod control;
pub mod notify;
pub mod story;
pub mod web;
