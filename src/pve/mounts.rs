//! The NFS and CIFS mounts of a host and its own iSCSI sessions, from its report.
//!
//! `findmnt` shows what is mounted now. A mount that failed because its server was off is missing
//! there, and so is an idle automount. Both still need that server, so fstab is read too.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::percent_decode_str;
use spot_model::NetworkMount;

use super::evidence::{command, section};

const FILE_SYSTEMS: [&str; 4] = ["nfs", "nfs4", "cifs", "smb3"];

pub fn read(report: &str) -> BTreeSet<NetworkMount> {
    let lines = section(report, "info about storage").unwrap_or_default();
    // The comments of fstab look like the headings of commands.
    let fstab = lines
        .iter()
        .skip_while(|line| line.trim_end() != "# cat /etc/fstab")
        .take_while(|line| !line.starts_with("# findmnt"));

    let mut by_path: BTreeMap<String, NetworkMount> = BTreeMap::new();
    for mut mount in fstab.filter_map(|line| in_fstab(line)).chain(mounted(report)) {
        // Only fstab shows that option.
        mount.is_automount |= by_path.get(&mount.path).is_some_and(|known| known.is_automount);
        by_path.insert(mount.path.clone(), mount);
    }
    by_path.into_values().chain(own_sessions(report, &lines)).collect()
}

/// The network file systems that are mounted now.
pub fn mounted(report: &str) -> Vec<NetworkMount> {
    let lines = section(report, "info about storage").unwrap_or_default();
    in_table(&command(&lines, "findmnt").unwrap_or_default())
}

/// The iSCSI sessions whose targets no storage of PVE names. PVE lists a pool or a volume group on
/// such a LUN as a local storage.
fn own_sessions(report: &str, about_storage: &[&str]) -> Vec<NetworkMount> {
    let storages = command(about_storage, "cat /etc/pve/storage.cfg").unwrap_or_default();
    let devices = section(report, "info about block devices").unwrap_or_default();
    let sessions = command(&devices, "iscsiadm -m session").unwrap_or_default();

    let is_of_pve = |target: &str| storages.split_whitespace().any(|word| word == target);
    sessions.lines().filter_map(session).filter(|session| !is_of_pve(&session.source)).collect()
}

/// `tcp: [1] 192.168.1.30:3260,1 iqn.2005-10.org.example:pool (non-flash)`
fn session(line: &str) -> Option<NetworkMount> {
    let [_, _, portal, target, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else {
        return None;
    };
    let (address, _port) = portal.split_once(',')?.0.rsplit_once(':')?;
    Some(NetworkMount {
        path: String::new(),
        source: target.to_owned(),
        server: address.trim_matches(['[', ']']).to_owned(),
        is_automount: false,
    })
}

/// `nas:/tank/films /mnt/films nfs defaults 0 0`
fn in_fstab(line: &str) -> Option<NetworkMount> {
    let fields: Vec<_> = line.split_whitespace().map(|field| field.replace("\\040", " ")).collect();
    let [source, path, kind, options, ..] = &fields[..] else { return None };

    let has = |wanted: &str| options.split(',').any(|option| option == wanted);
    if source.starts_with('#') || (has("noauto") && !has("x-systemd.automount")) {
        return None;
    }
    mount(path, source, kind, options)
}

/// `|-/mnt/films  nas:/tank/films  nfs4  rw,hard,addr=192.168.1.30`. Paths may have spaces, so the
/// heading says where a column begins.
fn in_table(table: &str) -> Vec<NetworkMount> {
    let mut lines = table.lines().skip_while(|line| !line.starts_with("TARGET"));
    let columns =
        lines.next().and_then(|heading| heading.find("SOURCE").zip(heading.find("FSTYPE")));
    let Some((source_at, kind_at)) = columns.filter(|(source, kind)| source < kind) else {
        return Vec::new();
    };

    let row = |line: &str| {
        let mut characters = line.chars();
        let target: String = characters.by_ref().take(source_at).collect();
        let source: String = characters.by_ref().take(kind_at - source_at).collect();
        let (kind, options) = characters.as_str().split_once(' ')?;
        let path = unescaped(target[target.find('/')?..].trim_end());
        mount(&path, &unescaped(source.trim_end()), kind, options.trim())
    };
    lines.filter_map(row).collect()
}

/// `findmnt` writes each byte of a letter outside ASCII as `\xNN`.
fn unescaped(cell: &str) -> String {
    let encoded = cell.replace('%', "%25").replace("\\x", "%");
    percent_decode_str(&encoded).decode_utf8_lossy().into_owned()
}

fn mount(path: &str, source: &str, kind: &str, options: &str) -> Option<NetworkMount> {
    if !FILE_SYSTEMS.contains(&kind) {
        return None;
    }

    let named = match source.strip_prefix("//") {
        Some(share) => share.split('/').next()?,
        None => source.split_once(":/")?.0,
    };
    let address = options.split(',').find_map(|option| option.strip_prefix("addr="));
    Some(NetworkMount {
        path: path.trim_end_matches('/').to_owned(),
        source: source.to_owned(),
        server: address.unwrap_or(named).to_owned(),
        is_automount: options.split(',').any(|option| option == "x-systemd.automount"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPORT: &str = "\
==== info about storage ====

# cat /etc/fstab
# <file system> <mount point> <type> <options> <dump> <pass>
/dev/pve/root / ext4 errors=remount-ro 0 1
nas:/tank/films /mnt/films/ nfs defaults 0 0
#nas:/tank/old /mnt/old nfs defaults 0 0
nas:/tank/rare /mnt/rare nfs noauto 0 0
//filer/My\\040Music /mnt/music cifs noauto,x-systemd.automount 0 0

# findmnt --ascii
TARGET            SOURCE             FSTYPE OPTIONS
/                 /dev/pve/root      ext4   rw,relatime
|-/mnt/music      systemd-1          autofs rw,relatime,fd=30
|-/mnt/my photos  //filer/My Photos  cifs   rw,vers=3.1.1,addr=192.168.1.21
|-/mnt/\\xc3\\xbc5% nas:/b\\xc3\\xbc     nfs4   rw,hard
`-/mnt/films      nas:/tank/films    nfs4   rw,hard,clientaddr=192.168.1.11,addr=192.168.1.30

# df --human -T
";

    #[test]
    fn the_network_mounts_are_those_that_are_mounted_or_will_be() {
        let line =
            |mount: &NetworkMount| format!("{}|{}|{}", mount.path, mount.source, mount.server);

        assert_eq!(
            read(REPORT).iter().map(line).collect::<Vec<_>>(),
            [
                "/mnt/films|nas:/tank/films|192.168.1.30",
                "/mnt/music|//filer/My Music|filer",
                "/mnt/my photos|//filer/My Photos|192.168.1.21",
                "/mnt/ü5%|nas:/bü|nas",
            ]
        );
    }

    #[test]
    fn an_iscsi_session_counts_unless_it_is_that_of_a_storage() {
        let report = "\
==== info about storage ====

# cat /etc/pve/storage.cfg
iscsi: san
\tportal 192.168.1.30
\ttarget iqn.2005-10.org.example:san

==== info about block devices ====

# iscsiadm -m session
tcp: [1] 192.168.1.30:3260,1 iqn.2005-10.org.example:san (non-flash)
tcp: [2] 192.168.1.30:3260,1 iqn.2005-10.org.example:pool (non-flash)
tcp: [3] [fd00::30]:3260,1 iqn.2005-10.org.example:six (non-flash)
iscsiadm: No active sessions.
";
        let found = read(report).into_iter().map(|mount| (mount.source, mount.server));

        assert_eq!(
            found.collect::<Vec<_>>(),
            [
                ("iqn.2005-10.org.example:pool".into(), "192.168.1.30".into()),
                ("iqn.2005-10.org.example:six".into(), "fd00::30".into()),
            ]
        );
    }

    #[test]
    fn an_automount_stays_one_while_it_is_mounted() {
        let report = REPORT.replace("films/ nfs defaults", "films/ nfs x-systemd.automount");

        let automounts = read(&report).into_iter().filter(|mount| mount.is_automount);

        let paths: Vec<_> = automounts.map(|mount| mount.path).collect();
        assert_eq!(paths, ["/mnt/films", "/mnt/music"]);
    }
}
