//! The privileges `spot` needs in PVE, by path and purpose. They are defined only here.
//!
//! Each role is complete for its path, because in PVE an entry on a deeper path *replaces*
//! inherited ones: a role on `/nodes/pve3` without `Sys.Audit` would remove that privilege there.
//! Every privilege listed is used, so each missing one prevents a certain action, and the message
//! can name that action.
//!
//! Hosts that are always on get no `Sys.PowerMgmt`, so PVE refuses to power them off even if `spot`
//! fails. Hibernation has roles of its own, because most clusters do without it.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;

use super::Permissions;

/// The owner is warned this long before the token expires.
pub const TOKEN_WARNED_BEFORE: Duration = Duration::from_hours(10 * 24);

/// Where a role is granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GrantScope {
    /// `/`, and every path below without an entry of its own.
    Everything,
    /// `/nodes/NODE` of each host that may be powered off.
    Sleepers,
    /// `/vms`.
    Guests,
    /// `/storage/STORAGE`, where the memory of hibernated guests is saved.
    States,
}

/// A PVE role defined by `spot`.
#[derive(Debug, PartialEq, Eq)]
pub struct Role {
    pub name: &'static str,
    pub on: GrantScope,
    /// Each privilege with its purpose: "to …".
    pub privileges: &'static [(&'static str, &'static str)],
    /// Needed only if guests are hibernated.
    pub hibernation: bool,
}

const SEE_GUESTS: (&str, &str) = ("VM.Audit", "to see every guest: a hidden one keeps its host on");
const MOVE_GUESTS: (&str, &str) = ("VM.Migrate", "to move guests");
const STOP_GUESTS: (&str, &str) =
    ("VM.PowerMgmt", "to shut guests down, to hibernate them and to start them again");

pub static ROLES: [Role; 5] = [
    Role {
        name: "SpotAudit",
        on: GrantScope::Everything,
        privileges: &[
            ("Sys.Audit", "to see hosts, votes, tasks and what each host reports of itself"),
            ("Datastore.Audit", "to see which storages a host can reach"),
            ("Pool.Audit", "to see who is in which pool, for rules and backups that name one"),
        ],
        hibernation: false,
    },
    Role {
        name: "SpotNode",
        on: GrantScope::Sleepers,
        privileges: &[
            ("Sys.Audit", "to see what the host reports of itself"),
            ("Sys.PowerMgmt", "to power the host off, and to wake it by a relay"),
        ],
        hibernation: false,
    },
    Role {
        name: "SpotGuest",
        on: GrantScope::Guests,
        privileges: &[SEE_GUESTS, MOVE_GUESTS, STOP_GUESTS],
        hibernation: false,
    },
    Role {
        name: "SpotHibernate",
        on: GrantScope::Guests,
        privileges: &[
            SEE_GUESTS,
            MOVE_GUESTS,
            STOP_GUESTS,
            ("VM.Config.Disk", "to hibernate guests"),
        ],
        hibernation: true,
    },
    Role {
        name: "SpotStore",
        on: GrantScope::States,
        privileges: &[
            ("Datastore.Audit", "to see which hosts can reach this storage"),
            ("Datastore.AllocateSpace", "to keep the memory of hibernated guests there"),
        ],
        hibernation: true,
    },
];

impl Role {
    /// The list for `pveum role add NAME --privs`.
    pub fn list(&self) -> String {
        self.privileges.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(",")
    }

    pub fn holds(&self, privilege: &str) -> bool {
        self.privileges.iter().any(|(name, _)| *name == privilege)
    }

    /// The role that contains `privilege` for `path`, if nothing is known about the cluster.
    pub fn of(path: &str, privilege: &str) -> &'static Role {
        let on = match path.split('/').nth(1) {
            Some("vms") => GrantScope::Guests,
            // It is unknown here whether the host may be powered off, and that privilege is granted
            // only explicitly.
            Some("nodes") if privilege == "Sys.PowerMgmt" => GrantScope::Sleepers,
            Some("storage") if privilege == "Datastore.AllocateSpace" => GrantScope::States,
            Some(_) | None => GrantScope::Everything,
        };

        let holds = |role: &&Role| role.holds(privilege);
        ROLES
            .iter()
            .filter(holds)
            .find(|role| role.on == on)
            .or_else(|| ROLES.iter().find(holds))
            .unwrap_or(&ROLES[0])
    }
}

/// Whether a privilege allows only reading. In PVE the names of all such privileges end in
/// `.Audit`.
pub fn is_read_only(privilege: &str) -> bool {
    privilege.ends_with(".Audit")
}

impl Permissions {
    /// When the token expires, if that is soon enough for a warning.
    pub fn expires_soon(&self, now: Timestamp) -> Option<Timestamp> {
        self.expires.filter(|expires| *expires <= now + TOKEN_WARNED_BEFORE)
    }

    /// Whether the token sees something, and PVE refuses it every change.
    pub fn read_only(&self) -> bool {
        let mut all = self.by_path.values().flat_map(BTreeMap::keys).peekable();
        all.peek().is_some() && all.all(|privilege| is_read_only(privilege))
    }
}

/// The parts of a cluster that need privileges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RightsScope {
    /// Node names of hosts that may be powered off, and of those that are always on.
    pub sleepers: Vec<String>,
    pub always_on: Vec<String>,
    /// The storages to which PVE will save hibernated VMs; `None` if no rule hibernates.
    pub states: Option<Vec<String>>,
}

impl RightsScope {
    /// The roles to grant, by path.
    pub fn grants(&self) -> Vec<(String, &'static Role)> {
        let roles = ROLES.iter().filter(|role| !role.hibernation || self.states.is_some());
        let paths_of = |role: &'static Role| -> Vec<String> {
            match role.on {
                GrantScope::Everything => vec!["/".into()],
                GrantScope::Guests => vec!["/vms".into()],
                GrantScope::Sleepers => {
                    self.sleepers.iter().map(|at| format!("/nodes/{at}")).collect()
                }
                GrantScope::States => {
                    self.states.iter().flatten().map(|at| format!("/storage/{at}")).collect()
                }
            }
        };

        roles.flat_map(|role| paths_of(role).into_iter().map(move |path| (path, role))).collect()
    }

    /// Every missing privilege, by path.
    pub fn missing(&self, permissions: &Permissions) -> Vec<MissingPrivilege> {
        let mut missing: BTreeMap<(String, &'static str), MissingPrivilege> = BTreeMap::new();
        let mut need = |path: String, role: &'static Role, index: usize| {
            let (privilege, what_for) = role.privileges[index];
            if !permissions.allow(&path, privilege) {
                // With hibernation two roles contain it; the first is the smaller one.
                let entry = MissingPrivilege { path: path.clone(), privilege, what_for, role };
                missing.entry((path, privilege)).or_insert(entry);
            }
        };

        for (path, role) in self.grants() {
            for (index, (privilege, _)) in role.privileges.iter().enumerate() {
                let top = match (role.on, *privilege) {
                    (GrantScope::Everything, "Datastore.Audit") => "/storage",
                    (GrantScope::Everything, "Pool.Audit") => "/pool",
                    (GrantScope::Guests, _) => "/vms",
                    (GrantScope::Everything, _) => {
                        need(path.clone(), role, index);
                        for node in &self.always_on {
                            need(format!("/nodes/{node}"), role, index);
                        }
                        continue;
                    }
                    // Write access to a storage includes seeing it.
                    (GrantScope::States, "Datastore.Audit") => continue,
                    (GrantScope::Sleepers | GrantScope::States, _) => {
                        need(path.clone(), role, index);
                        continue;
                    }
                };

                need(top.into(), role, index);
                for deeper in deeper_paths(permissions, top, privilege) {
                    need(deeper, role, index);
                }
            }
        }

        missing.into_values().collect()
    }
}

/// A privilege that `spot`'s token lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingPrivilege {
    pub path: String,
    pub privilege: &'static str,
    pub what_for: &'static str,
    /// The role that contains it, and everything else needed on the path.
    pub role: &'static Role,
}

impl MissingPrivilege {
    /// The commands that grant it to `token` (`user@realm!name`).
    pub fn grant(&self, token: &str) -> String {
        grant_commands(self.role, token, &self.path, self.privilege)
    }
}

/// The commands that grant `privilege` on `path` to `token` (`user@realm!name`).
///
/// The entry is made on that very path. There it adds to existing entries, whereas an entry further
/// up would not apply to the path.
pub fn grant(token: &str, path: &str, privilege: &str) -> String {
    grant_commands(Role::of(path, privilege), token, path, privilege)
}

/// The paths below `top` at which `privilege` must be checked as well, because an entry on a deeper
/// path replaces inherited ones. If it is missing at `top` too, granting it there is enough.
fn deeper_paths(permissions: &Permissions, top: &str, privilege: &str) -> Vec<String> {
    if !permissions.allow(top, privilege) {
        return Vec::new();
    }
    let inside = |path: &&String| path.strip_prefix(top).is_some_and(|rest| rest.starts_with('/'));
    permissions.by_path.keys().filter(inside).cloned().collect()
}

/// The commands that grant a role. They create the role if it does not exist, because the owner may
/// have defined other roles. The user gets it as well: a token never has more privileges than its
/// user.
fn grant_commands(role: &Role, token: &str, path: &str, privilege: &str) -> String {
    let name = role.name;
    let list = role.list();
    let user = token.split_once('!').map_or(token, |(user, _)| user);
    format!(
        "`pveum role add {name} --privs {list}` (where it is there already: `pveum role modify {name} \
         --append --privs {privilege}`), then `pveum acl modify {path} --roles {name} --tokens \
         '{token}'`, and the same with `--users {user}` where that account lacks it as well"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn home() -> RightsScope {
        RightsScope {
            sleepers: vec!["pve2".into(), "pve3".into()],
            always_on: vec!["pve1".into()],
            states: Some(vec!["nas".into()]),
        }
    }

    /// The permissions that PVE shows for these grants, without the one in `without`.
    fn shown(home: &RightsScope, without: Option<(&str, &str)>) -> Permissions {
        let mut permissions = Permissions::default();
        for (path, role) in home.grants() {
            for (privilege, _) in role.privileges {
                if without != Some((&path, privilege)) {
                    let at = permissions.by_path.entry(path.clone()).or_default();
                    at.insert((*privilege).to_owned(), true);
                }
            }
        }

        // PVE always lists these paths.
        for path in ["/nodes", "/pool", "/storage"] {
            let inherited = permissions.by_path["/"].clone();
            permissions.by_path.insert(path.into(), inherited);
        }
        permissions
    }

    #[test]
    fn the_granted_privileges_are_sufficient_and_each_is_needed() {
        let home = home();
        assert_eq!(home.missing(&shown(&home, None)), []);
        for (path, role) in home.grants() {
            for (privilege, _) in role.privileges {
                let less = shown(&home, Some((&path, privilege)));
                let missing = home.missing(&less);
                let named = missing.iter().any(|missing| missing.privilege == *privilege);
                assert!(named, "{path} {privilege}: {missing:?}");
            }
        }
    }

    #[test]
    fn hosts_that_are_always_on_cannot_be_powered_off() {
        let home = home();
        let permissions = shown(&home, None);
        assert!(!permissions.allow("/nodes/pve1", "Sys.PowerMgmt"));
        assert!(permissions.allow("/nodes/pve1", "Sys.Audit"));
        assert!(permissions.allow("/nodes/pve3", "Sys.PowerMgmt"));
    }

    #[test]
    fn a_missing_privilege_names_its_role_path_and_command() {
        for (path, privilege, line) in [
            ("/vms", "VM.Migrate", "acl modify /vms --roles SpotGuest --tokens 'spot@pve!spot'"),
            // The path has an entry of its own, so one further up would not apply.
            ("/vms/100", "VM.Audit", "acl modify /vms/100 --roles SpotGuest"),
            ("/nodes/pve3", "Sys.PowerMgmt", "acl modify /nodes/pve3 --roles SpotNode"),
            ("/nodes/pve1", "Sys.Audit", "acl modify /nodes/pve1 --roles SpotAudit"),
            ("/", "Sys.Audit", "acl modify / --roles SpotAudit"),
            ("/storage", "Datastore.Audit", "acl modify /storage --roles SpotAudit"),
            (
                "/storage/nas",
                "Datastore.AllocateSpace",
                "acl modify /storage/nas --roles SpotStore",
            ),
            ("/vms", "VM.Config.Disk", "acl modify /vms --roles SpotHibernate"),
            ("/pool/lab", "Pool.Audit", "acl modify /pool/lab --roles SpotAudit"),
        ] {
            let told = grant("spot@pve!spot", path, privilege);
            assert!(told.contains(line), "{told}");
            assert!(told.contains(&format!("--append --privs {privilege}")), "{told}");
        }
    }

    /// A role that the owner granted on `/` is replaced where one of `spot`'s is granted further
    /// down. No privilege needed there may be lost.
    #[test]
    fn every_suggested_role_has_all_privileges_needed_on_its_path() {
        let always = RightsScope { states: None, ..home() };
        for missing in home().missing(&Permissions::default()) {
            let needed = always.grants().into_iter().filter(|(path, _)| *path == missing.path);
            for (privilege, _) in needed.flat_map(|(_, role)| role.privileges) {
                assert!(missing.role.holds(privilege), "{privilege}: {missing:?}");
            }
        }
    }

    #[test]
    fn a_privilege_missing_on_a_parent_path_is_reported_once() {
        let mut permissions = shown(&home(), None);
        permissions.by_path.insert("/vms/301".into(), [("VM.Audit".into(), true)].into());
        let paths = |permissions: &Permissions| -> Vec<String> {
            home()
                .missing(permissions)
                .into_iter()
                .filter(|missing| missing.privilege == "VM.Migrate")
                .map(|missing| missing.path)
                .collect()
        };

        assert_eq!(paths(&permissions), ["/vms/301"], "an entry of its own takes it away");

        permissions.by_path.get_mut("/vms").unwrap().remove("VM.Migrate");
        assert_eq!(paths(&permissions), ["/vms"]);
    }
}
