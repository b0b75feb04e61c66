//! API tokens of the simulated cluster and their rights.
//!
//! The rules are PVE's: a right holds on a path and below it. An entry on a deeper path *replaces*
//! the inherited ones. A token with rights of its own has the intersection of those and its user's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;

use super::file::{RightsFile, TokenFile};
use super::task::Caller;
use super::world::World;

/// The token of a world file that names none.
pub const DEFAULT_TOKEN: &str = "root@pam!full";
/// Its secret, which is public: it opens only simulated clusters.
pub const DEFAULT_SECRET: &str = "00000000-0000-0000-0000-000000000000";

/// All privileges (PVE 8.4, and those that 9 has in place of `VM.Monitor`).
const EVERY_PRIVILEGE: [&str; 48] = [
    "Datastore.Allocate",
    "Datastore.AllocateSpace",
    "Datastore.AllocateTemplate",
    "Datastore.Audit",
    "Group.Allocate",
    "Mapping.Audit",
    "Mapping.Modify",
    "Mapping.Use",
    "Permissions.Modify",
    "Pool.Allocate",
    "Pool.Audit",
    "Realm.Allocate",
    "Realm.AllocateUser",
    "SDN.Allocate",
    "SDN.Audit",
    "SDN.Use",
    "Sys.AccessNetwork",
    "Sys.Audit",
    "Sys.Console",
    "Sys.Incoming",
    "Sys.Modify",
    "Sys.PowerMgmt",
    "Sys.Syslog",
    "User.Modify",
    "VM.Allocate",
    "VM.Audit",
    "VM.Backup",
    "VM.Clone",
    "VM.Config.CDROM",
    "VM.Config.CPU",
    "VM.Config.Cloudinit",
    "VM.Config.Disk",
    "VM.Config.HWType",
    "VM.Config.Memory",
    "VM.Config.Network",
    "VM.Config.Options",
    "VM.Console",
    "VM.Migrate",
    "VM.Monitor",
    "VM.PowerMgmt",
    "VM.Snapshot",
    "VM.Snapshot.Rollback",
    "VM.GuestAgent.Audit",
    "VM.GuestAgent.FileRead",
    "VM.GuestAgent.FileSystemMgmt",
    "VM.GuestAgent.FileWrite",
    "VM.GuestAgent.Unrestricted",
    "VM.Replicate",
];

/// Paths that PVE lists even without an entry for them.
const WELL_KNOWN: [&str; 8] =
    ["/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms"];

/// Rights by path. In an `Arc`, because every request holds a copy of its token.
#[derive(Clone, Debug, Default)]
pub struct Rights(Arc<BTreeMap<String, AclEntry>>);

/// The privileges on one path, and whether they propagate to the paths below it.
type AclEntry = (BTreeSet<String>, bool);

/// One API token.
#[derive(Clone, Debug)]
pub struct Token {
    pub id: String,
    pub secret: String,
    pub expired: bool,
    /// Its expiry date, as the time since the start of the world.
    pub expires_after: Option<Duration>,
    rights: Rights,
    /// The user's rights, for a token with rights of its own.
    user: Option<Rights>,
}

impl Rights {
    fn read(file: &RightsFile) -> Rights {
        match file {
            RightsFile::Full => {
                let every = EVERY_PRIVILEGE.map(str::to_owned).into();
                Rights(BTreeMap::from([("/".to_owned(), (every, true))]).into())
            }
            RightsFile::Suffices => {
                let mut entries = minimal_entries();
                entries
                    .insert("/pool".to_owned(), (BTreeSet::from(["Pool.Audit".to_owned()]), true));
                Rights(entries.into())
            }
            RightsFile::Poolless => Rights(minimal_entries().into()),
            RightsFile::By(paths) => {
                let entry = |(path, names): (&String, &Vec<String>)| {
                    (path.clone(), (names.iter().cloned().collect(), true))
                };
                Rights(Arc::new(paths.iter().map(entry).collect()))
            }
        }
    }

    /// The entry that applies to `path`: the one on the nearest parent, if it is inherited.
    fn entry(&self, path: &str) -> Option<&AclEntry> {
        self.0
            .iter()
            .filter(|(at, (_, propagates))| applies_to(at, *propagates, path))
            .max_by_key(|(at, _)| at.len())
            .map(|(_, entry)| entry)
    }

    /// The privileges on `path`.
    fn privileges_on(&self, path: &str) -> BTreeMap<String, bool> {
        self.entry(path)
            .map(|(names, propagates)| {
                names.iter().map(|name| (name.clone(), *propagates)).collect()
            })
            .unwrap_or_default()
    }

    fn grants(&self, path: &str, privilege: &str) -> bool {
        self.entry(path).is_some_and(|(names, _)| names.contains(privilege))
    }
}

/// The minimum for everything except hibernation, as tested on real servers. Those tests had no
/// pools; only rules and backups that name a pool need `Pool.Audit`.
fn minimal_entries() -> BTreeMap<String, AclEntry> {
    let entry = |path: &str, names: &[&str], propagates: bool| {
        let names: BTreeSet<String> = names.iter().map(|name| (*name).to_owned()).collect();
        (path.to_owned(), (names, propagates))
    };
    BTreeMap::from([
        entry("/", &["Sys.Audit"], false),
        entry("/nodes", &["Sys.Audit", "Sys.PowerMgmt"], true),
        entry("/vms", &["VM.Audit", "VM.Migrate", "VM.PowerMgmt"], true),
        entry("/storage", &["Datastore.Audit"], true),
    ])
}

/// Whether an ACL entry on `entry_path` holds for `path`.
fn applies_to(entry_path: &str, propagates: bool, path: &str) -> bool {
    if path == entry_path {
        return true;
    }
    let is_below = entry_path == "/"
        || path.strip_prefix(entry_path).is_some_and(|rest| rest.starts_with('/'));
    propagates && is_below
}

impl Token {
    pub(crate) fn all(files: &[TokenFile]) -> BTreeMap<String, Token> {
        let full = TokenFile {
            id: DEFAULT_TOKEN.into(),
            secret: DEFAULT_SECRET.into(),
            rights: RightsFile::Full,
            user_rights: None,
            expired: false,
            expires_in_days: None,
        };
        let files = if files.is_empty() { std::slice::from_ref(&full) } else { files };

        let token = |file: &TokenFile| Token {
            id: file.id.clone(),
            secret: file.secret.clone(),
            expired: file.expired,
            expires_after: file.expires_in_days.map(|days| Duration::from_hours(24) * days.into()),
            rights: Rights::read(&file.rights),
            user: file.user_rights.as_ref().map(Rights::read),
        };
        files.iter().map(|file| (file.id.clone(), token(file))).collect()
    }

    pub(crate) fn caller(&self) -> Caller {
        match self.id.split_once('!') {
            Some((user, token)) => Caller { user: user.into(), token: Some(token.into()) },
            None => Caller { user: self.id.clone(), token: None },
        }
    }

    /// The user of the token, as a token without limits of its own.
    pub(crate) fn its_user(&self) -> Option<Token> {
        let (user, _) = self.id.split_once('!')?;
        let rights = self.user.clone().unwrap_or_else(|| self.rights.clone());
        Some(Token { id: user.to_owned(), rights, user: None, ..self.clone() })
    }

    /// Privileges on one path, and whether each is inherited.
    fn privileges_on(&self, path: &str) -> BTreeMap<String, bool> {
        let mut rights = self.rights.privileges_on(path);
        if let Some(user) = &self.user {
            let user = user.privileges_on(path);
            rights.retain(|name, _| user.contains_key(name));
        }
        rights
    }
}

impl World {
    /// Creates a token, or replaces its privileges by path, as `pveum` does.
    pub fn set_token(&mut self, id: &str, secret: &str, by_path: BTreeMap<String, Vec<String>>) {
        let rights = Rights::read(&RightsFile::By(by_path));
        let token = Token {
            id: id.into(),
            secret: secret.into(),
            expired: false,
            expires_after: None,
            rights,
            user: None,
        };
        self.tokens.insert(id.into(), token);
    }

    pub(crate) fn expiry_of(&self, token: &Token) -> Option<Timestamp> {
        token.expires_after.map(|after| self.start() + after)
    }

    pub(crate) fn has_expired(&self, token: &Token) -> bool {
        token.expired || self.expiry_of(token).is_some_and(|expiry| expiry < self.now())
    }

    /// The first token, which tests and demos use.
    pub fn first_token(&self) -> Option<(&str, &str)> {
        self.tokens.values().next().map(|token| (token.id.as_str(), token.secret.as_str()))
    }

    /// The rights of `token` on `path`, without privileges that this major version of PVE does not
    /// have.
    pub(crate) fn rights_on(
        &self,
        token: &Token,
        path: &str,
        major: u32,
    ) -> BTreeMap<String, bool> {
        if self.is_hidden(path) {
            return BTreeMap::new();
        }

        let mut rights = token.privileges_on(path);
        rights.retain(|name, _| match name.as_str() {
            "VM.Monitor" => major < 9,
            "VM.Replicate" => major >= 9,
            other => major >= 9 || !other.starts_with("VM.GuestAgent."),
        });
        rights
    }

    /// Whether `path` is that of a guest hidden from all tokens.
    fn is_hidden(&self, path: &str) -> bool {
        path.strip_prefix("/vms/")
            .and_then(|vmid| vmid.parse().ok())
            .and_then(|vmid| self.guests.get(&spot_model::Vmid(vmid)))
            .is_some_and(|guest| guest.hidden)
    }

    /// Called many times for each request, so it ignores the PVE version: versions differ in the
    /// names of privileges, not in what is granted.
    pub(crate) fn allows(&self, token: &Token, path: &str, privilege: &str) -> bool {
        token.rights.grants(path, privilege)
            && token.user.as_ref().is_none_or(|user| user.grants(path, privilege))
            && !self.is_hidden(path)
    }

    /// Every path that PVE lists for a token, with its rights; paths without a right are left out.
    pub(crate) fn all_rights(
        &self,
        token: &Token,
        major: u32,
    ) -> BTreeMap<String, BTreeMap<String, bool>> {
        let mut paths: BTreeSet<String> =
            WELL_KNOWN.iter().map(|path| (*path).to_owned()).collect();
        // PVE lists a path with an entry for every token that has a right there.
        for other in self.tokens.values() {
            paths.extend(other.rights.0.keys().cloned());
            paths.extend(other.user.iter().flat_map(|user| user.0.keys().cloned()));
        }

        paths
            .into_iter()
            .map(|path| {
                let rights = self.rights_on(token, &path, major);
                (path, rights)
            })
            .filter(|(_, rights)| !rights.is_empty())
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn token(world: &World) -> Token {
        world.tokens.values().next().expect("a token").clone()
    }

    #[test]
    fn a_more_specific_acl_entry_replaces_inherited_ones() {
        let world = World::read(
            "hosts: [{name: a}]\ntokens: [{id: 'u@pve!t', secret: s, \
             rights: {by: {'/': [Sys.Audit], '/nodes/a': [Sys.PowerMgmt]}}}]",
        )
        .unwrap();
        let token = token(&world);

        assert!(world.allows(&token, "/nodes/b", "Sys.Audit"));
        assert!(!world.allows(&token, "/nodes/a", "Sys.Audit"));
        assert!(world.allows(&token, "/nodes/a", "Sys.PowerMgmt"));
        assert!(!world.allows(&token, "/nodesx", "Sys.PowerMgmt"));
    }

    #[test]
    fn sufficient_rights_on_the_root_are_not_inherited_everywhere() {
        let world = World::read(
            "hosts: [{name: a}]\ntokens: [{id: 'hand@pve!key', secret: s, rights: suffices}]",
        )
        .unwrap();
        let token = token(&world);

        assert!(world.allows(&token, "/", "Sys.Audit"));
        assert!(!world.allows(&token, "/pool", "Sys.Audit"));
        assert!(world.allows(&token, "/vms/100", "VM.Migrate"));

        let listed = world.all_rights(&token, 8);
        assert_eq!(listed.keys().collect::<Vec<_>>(), ["/", "/nodes", "/pool", "/storage", "/vms"]);
        assert!(!listed["/"]["Sys.Audit"]);
    }
}
