//! What a guest's configuration says about its volumes, devices and start.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{
    GuestConfiguration, GuestKind, HookScript, HostName, LocalVolume, Mac, MappingUse,
    PassthroughDevice, VolumeKind,
};

use super::wire::{self, Precondition};

/// Combines a guest's configuration with PVE's migration precondition.
pub fn facts(
    kind: GuestKind,
    config: &BTreeMap<String, String>,
    precondition: Option<Precondition>,
    shared: &BTreeSet<String>,
    host: impl Fn(&str) -> HostName,
) -> GuestConfiguration {
    let precondition = precondition.unwrap_or_default();
    let startup_number =
        |key: &str| startup_value(config, key).and_then(|value| value.parse().ok());
    let flag = |key: &str| matches!(config.get(key).map(String::as_str), Some("1" | "yes" | "on"));

    let in_snapshot = precondition.local_disks.iter().any(|disk| disk.in_snapshot);
    let (local, devices) = match kind {
        GuestKind::Vm => vm_locals(precondition.local_disks, precondition.devices, config, shared),
        // PVE does not check the storages of containers.
        GuestKind::Ct => container_locals(config, shared),
    };

    let mut needed: BTreeSet<String> = needed_storages(config).map(str::to_owned).collect();
    needed.extend(hook_volume(config).map(|(storage, _)| storage.to_owned()));
    needed.extend(snippet_storages(config).map(str::to_owned));
    let needed_for_backup = match kind {
        // vzdump starts a stopped VM, paused.
        GuestKind::Vm => needed.clone(),
        GuestKind::Ct => backed_up_storages(config).map(str::to_owned).collect(),
    };
    let unneeded = storages(config)
        .map(|(_, storage)| storage)
        .chain(optional_mounts(config).filter_map(storage_of));

    GuestConfiguration {
        on: None,
        was_locked: false,
        local,
        devices,
        cards: cards(config),
        mappings: mappings(config),
        snapshots: config.contains_key("parent") || in_snapshot,
        cpu: effective_cpu_type(config).map(str::to_owned),
        allowed: precondition.allowed.map(|nodes| nodes.iter().map(|node| host(node)).collect()),
        barred: precondition.barred.into_iter().map(|(node, why)| (host(&node), why)).collect(),
        dependents: precondition.dependents,
        replicated_to: BTreeSet::new(),
        replicating: false,
        replication_targets: BTreeSet::new(),
        storages: unneeded.map(str::to_owned).chain(needed.clone()).collect(),
        needed,
        needed_for_backup,
        disk_storages: disk_storages(config).map(str::to_owned).collect(),
        attached: attached_storages(config).map(str::to_owned).collect(),
        host_paths: host_paths(config).map(str::to_owned).collect(),
        has_virtiofs: config.keys().any(|key| is_numbered(key, "virtiofs")),
        configured_state_storage: config.get("vmstatestorage").cloned(),
        onboot: flag("onboot"),
        startup_order: startup_number("order"),
        startup_seconds: startup_number("up"),
        shutdown_seconds: startup_number("down"),
        protection: flag("protection"),
        macs: macs(config),
        addresses: addresses(config),
        bridges: bridges(config),
        tagged_bridges: tagged_bridges(config),
        vlans: vlans(config),
        processors: if kind == GuestKind::Vm { processors(config) } else { None },
        machine: None,
        hook_script: local_hook_script(config, shared),
        has_hook_script: hook_volume(config).is_some(),
        optional_mounts: optional_mounts(config)
            .filter(|path| !on_every_host(path, shared))
            .map(str::to_owned)
            .collect(),
        hands_connections_over: precondition.hands_connections_over,
        checksum: Some(checksum(config)),
    }
}

/// A VM's local volumes and host devices. PVE's precondition lists them, except for those that the
/// owner passes to QEMU in `args`.
fn vm_locals(
    disks: Vec<wire::LocalDisk>,
    devices: Vec<wire::LocalDevice>,
    config: &BTreeMap<String, String>,
    shared: &BTreeSet<String>,
) -> (Vec<LocalVolume>, Vec<PassthroughDevice>) {
    let volumes = disks.into_iter().map(|disk| volume(disk, config)).collect();
    let in_args = device_in_args(qemu_args(config), shared);
    (volumes, devices.into_iter().map(device).chain(in_args).collect())
}

fn qemu_args(config: &BTreeMap<String, String>) -> &str {
    config.get("args").map(String::as_str).unwrap_or_default()
}

fn effective_cpu_type(config: &BTreeMap<String, String>) -> Option<&str> {
    cpu_in_args(qemu_args(config)).or_else(|| cpu_type(config.get("cpu")?))
}

/// The storage and the volume of the hook script.
fn hook_volume(config: &BTreeMap<String, String>) -> Option<(&str, &str)> {
    let volume = config.get("hookscript")?;
    let (storage, _) = volume.split_once(':')?;
    Some((storage, volume))
}

/// The storages in `cicustom: user=seeds:snippets/a.yaml,vendor=…`. PVE reads these files at each
/// start.
fn snippet_storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    let options = config.get("cicustom").into_iter().flat_map(|line| line.split(','));
    options.filter_map(|option| Some(option.split_once('=')?.1.split_once(':')?.0))
}

/// The hook script, unless it is on a shared storage.
fn local_hook_script(
    config: &BTreeMap<String, String>,
    shared: &BTreeSet<String>,
) -> Option<HookScript> {
    let (storage, volume) = hook_volume(config)?;
    if shared.contains(storage) {
        return None;
    }
    Some(HookScript { volume: volume.to_owned(), is_on: BTreeMap::new() })
}

/// The sources of the raw mounts that a container can start without.
fn optional_mounts(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    raw_mounts(config).filter(|mount| mount.optional).map(|mount| mount.source)
}

/// What PVE's precondition would say of a running VM, as far as its configuration shows it. PVE
/// answers that call only to a token that may migrate, and not for a locked guest.
pub fn precondition_of(
    config: &BTreeMap<String, String>,
    shared: &BTreeSet<String>,
) -> Precondition {
    let mut found = Precondition::default();
    for (key, line) in config {
        let option = |name: &str| line.split(',').any(|part| part == name);
        let volume = volume_in(line);
        let is_shared = volume.split_once(':').is_some_and(|(name, _)| shared.contains(name));

        match key.trim_end_matches(|c: char| c.is_ascii_digit()) {
            "usb" if option("spice") || option("host=spice") => {}
            "serial" if line == "socket" => {}
            "usb" | "serial" | "hostpci" | "parallel" | "virtiofs" | "ivshmem" | "amd-sev"
            | "intel-tdx" => {
                let mapped = line.contains("mapping=");
                found.devices.push(wire::LocalDevice {
                    key: key.clone(),
                    mapped,
                    prevents_migration: true,
                });
            }
            _ if volume == "none" || is_shared || option("shared=1") => {}
            kind @ ("ide" | "sata" | "scsi" | "virtio" | "efidisk" | "tpmstate" | "unused") => {
                let cloud_init = volume.contains("-cloudinit");
                let cdrom = option("media=cdrom");
                found.local_disks.push(wire::LocalDisk {
                    volume: volume.to_owned(),
                    cdrom: cdrom && !cloud_init,
                    cloud_init,
                    unused: kind == "unused",
                    unreplicated: option("replicate=0"),
                    in_snapshot: config.contains_key("parent") && !cdrom,
                    bytes: line.split(',').find_map(|part| bytes(part.strip_prefix("size=")?)),
                });
            }
            _ => {}
        }
    }

    found
}

/// The options of the PCI devices that a VM has for itself. A mediated device (`mdev=`) is left
/// out, because several guests can share it.
fn pci_options(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    config
        .iter()
        .filter(|(key, line)| is_numbered(key, "hostpci") && !line.contains("mdev="))
        .flat_map(|(_, line)| line.split(','))
}

/// The addresses in lines like `hostpci0: 0000:01:00.0;0000:01:00.1,pcie=1` or `hostpci1:
/// host=01:00`.
fn cards(config: &BTreeMap<String, String>) -> BTreeSet<String> {
    pci_options(config)
        .map(|option| option.trim_start_matches("host="))
        .filter(|option| !option.contains('='))
        .flat_map(|addresses| addresses.split(';'))
        .map(with_pci_domain)
        .collect()
}

/// The mappings in lines like `hostpci0: mapping=gpu`. Each line takes one device.
fn mappings(config: &BTreeMap<String, String>) -> BTreeMap<String, MappingUse> {
    let mut mappings: BTreeMap<String, MappingUse> = BTreeMap::new();
    for name in pci_options(config).filter_map(|option| option.strip_prefix("mapping=")) {
        mappings.entry(name.to_owned()).or_default().takes += 1;
    }
    mappings
}

/// `01:00.0` is short for `0000:01:00.0`.
fn with_pci_domain(card: &str) -> String {
    match card.matches(':').count() {
        1 => format!("0000:{card}"),
        _ => card.to_owned(),
    }
}

/// `net0: virtio=BC:24:11:00:00:65,bridge=vmbr0` of a VM, `net0: name=eth0,hwaddr=…` of a
/// container.
fn macs(config: &BTreeMap<String, String>) -> BTreeSet<Mac> {
    card_options(config).filter_map(|(_, value)| value.parse().ok()).collect()
}

fn bridges(config: &BTreeMap<String, String>) -> BTreeSet<String> {
    card_options(config)
        .filter(|(option, _)| *option == "bridge")
        .map(|(_, bridge)| bridge.to_owned())
        .collect()
}

fn tagged_bridges(config: &BTreeMap<String, String>) -> BTreeSet<String> {
    config
        .iter()
        .filter(|(key, _)| is_numbered(key, "net"))
        .map(|(_, line)| line.split(','))
        .filter(|options| options.clone().any(|option| option.starts_with("tag=")))
        .flatten()
        .filter_map(|option| option.strip_prefix("bridge="))
        .map(Into::into)
        .collect()
}

fn vlans(config: &BTreeMap<String, String>) -> BTreeSet<u16> {
    card_options(config)
        .filter(|(option, _)| *option == "tag")
        .filter_map(|(_, tag)| tag.parse().ok())
        .collect()
}

fn processors(config: &BTreeMap<String, String>) -> Option<u32> {
    let count = |key: &str| config.get(key).map_or(Some(1), |value| value.parse::<u32>().ok());
    count("sockets")?.checked_mul(count("cores")?)
}

/// The options of all network cards, with their values.
fn card_options(config: &BTreeMap<String, String>) -> impl Iterator<Item = (&str, &str)> {
    config
        .iter()
        .filter(|(key, _)| is_numbered(key, "net"))
        .flat_map(|(_, line)| line.split(',').filter_map(|option| option.split_once('=')))
}

/// Whether `key` is `prefix` with a number: `mp0`.
fn is_numbered(key: &str, prefix: &str) -> bool {
    key.strip_prefix(prefix).is_some_and(|number| number.parse::<u32>().is_ok())
}

/// FNV-1a of what the owner has configured. A migration renames volumes, a backup adds a lock and a
/// snapshot, a hibernation adds the saved state, PVE 9.3 adds a `uid`, and notes and tags do not
/// affect a start.
fn checksum(config: &BTreeMap<String, String>) -> u32 {
    const IGNORED: [&str; 11] = [
        "digest",
        "lock",
        "parent",
        "description",
        "tags",
        "uid",
        "vmgenid",
        "vmstate",
        "runningcpu",
        "runningmachine",
        "running-nets-host-mtu",
    ];

    let volumes: BTreeMap<&str, &str> = storages(config).collect();
    config
        .iter()
        .filter(|(key, _)| !IGNORED.contains(&key.as_str()))
        .flat_map(|(key, line)| match volumes.get(key.as_str()) {
            Some(storage) => {
                [key.as_str(), storage, line.split_once(',').map_or("", |(_, options)| options)]
            }
            None => [key.as_str(), line.as_str(), ""],
        })
        .flat_map(|part| part.bytes().chain([b'\n']))
        .fold(0x811c_9dc5, |sum, byte| (sum ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

/// `net0: …,hwaddr=…,ip=192.168.1.60/24` of a container; for a VM, cloud-init has the address of
/// `net0` in `ipconfig0: ip=192.168.1.60/24`.
fn addresses(config: &BTreeMap<String, String>) -> BTreeMap<std::net::Ipv4Addr, Mac> {
    let card_address = |(key, line): (&String, &String)| {
        let number: u32 = key.strip_prefix("net")?.parse().ok()?;
        let mac = line.split(',').find_map(|part| part.split_once('=')?.1.parse().ok())?;
        let settings = config.get(&format!("ipconfig{number}")).unwrap_or(line);
        let subnet = settings.split(',').find_map(|part| part.strip_prefix("ip="))?;
        Some((subnet.split('/').next()?.parse().ok()?, mac))
    };
    config.iter().filter_map(card_address).collect()
}

fn volume(disk: wire::LocalDisk, config: &BTreeMap<String, String>) -> LocalVolume {
    let is_attached_as = |key: &str| {
        !disk.in_snapshot
            && config
                .get(key)
                .into_iter()
                .flat_map(|line| line.split(','))
                .any(|part| part.trim_start_matches("file=") == disk.volume)
    };
    let kind = match (disk.cdrom, disk.cloud_init, disk.unused) {
        // A disk of the host, passed through by its path.
        _ if disk.volume.starts_with('/') => VolumeKind::Mount,
        _ if is_attached_as("efidisk0") => VolumeKind::EfiVariables,
        _ if is_attached_as("tpmstate0") => VolumeKind::TpmState,
        (true, _, _) => VolumeKind::Iso,
        (false, true, _) => VolumeKind::CloudInit,
        (false, false, true) => VolumeKind::Unused,
        (false, false, false) => VolumeKind::Disk,
    };

    LocalVolume {
        linked: is_linked(&disk.volume),
        // PVE replicates used disks and unused ones (`get_replicatable_volumes`), but none of the
        // volumes that it generates anew.
        replicated: !matches!(kind, VolumeKind::CloudInit | VolumeKind::Iso | VolumeKind::Mount)
            && !disk.unreplicated,
        name: disk.volume,
        kind,
        bytes: disk.bytes,
    }
}

fn device(found: wire::LocalDevice) -> PassthroughDevice {
    PassthroughDevice {
        key: found.key,
        mapped: found.mapped,
        prevents_migration: found.prevents_migration,
    }
}

/// Accepts `host,flags=+aes`, `cputype=host`, and `flags=+aes` alone, which keeps the default type.
fn cpu_type(line: &str) -> Option<&str> {
    let part = line
        .split(',')
        .map(str::trim)
        .find(|part| part.starts_with("cputype=") || !part.contains('='))?;
    Some(part.strip_prefix("cputype=").unwrap_or(part)).filter(|name| !name.is_empty())
}

/// The CPU type in a VM's `args`. QEMU reads it after PVE's own and uses the last one.
fn cpu_in_args(args: &str) -> Option<&str> {
    let value = args.split_whitespace().skip_while(|word| *word != "-cpu").nth(1)?;
    value.trim_matches(['\'', '"']).split(',').next().filter(|name| !name.is_empty())
}

/// A host resource in a VM's `args`: a passed-through device, or a file by its path. (Sockets are
/// created wherever the VM starts.)
fn device_in_args(args: &str, shared: &BTreeSet<String>) -> Option<PassthroughDevice> {
    let local = |option: &str| {
        let path = option.split_once('=').map_or(option, |(_, value)| value);
        path.starts_with('/') && !on_every_host(path, shared)
    };
    let uses_host_resource = |word: &str| {
        let word = word.trim_matches(['\'', '"']);
        let by_path = !word.starts_with("socket,") && word.split(',').any(local);
        by_path || word.starts_with("vfio-") || word.starts_with("usb-host")
    };

    let found = args.split_whitespace().any(uses_host_resource);
    found.then(|| PassthroughDevice { key: "args".into(), mapped: false, prevents_migration: true })
}

/// A linked clone: `local-zfs:base-100-disk-0/vm-101-disk-0`, or the same with directories.
fn is_linked(volume: &str) -> bool {
    let name = volume.split_once(':').map_or(volume, |(_, name)| name);
    let mut parts = name.split('/');
    parts.next_back();
    parts.any(|part| part.starts_with("base-") || part.starts_with("basevol-"))
}

/// The volume or path in the line of a disk or mount point, whose keys may stand in any order.
fn volume_in(line: &str) -> &str {
    let named = line
        .split(',')
        .find_map(|part| part.strip_prefix("volume=").or_else(|| part.strip_prefix("file=")));
    named.or_else(|| line.split(',').find(|part| !part.contains('='))).unwrap_or_default()
}

/// Every volume in a configuration, as key and storage.
fn storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = (&str, &str)> {
    const KEYS: [&str; 12] = [
        "ide", "sata", "scsi", "virtio", "efidisk", "tpmstate", "unused", "rootfs", "mp",
        "vmstate", "nvme", "disk",
    ];

    config.iter().filter_map(|(key, line)| {
        let plain = key.trim_end_matches(|c: char| c.is_ascii_digit());
        if !KEYS.contains(&plain) {
            return None;
        }

        let (storage, _) =
            volume_in(line).split_once(':').filter(|(name, _)| !name.contains('/'))?;
        Some((key.as_str(), storage))
    })
}

/// The storages of attached disks. PVE counts a cloud-init drive as a CD-ROM.
fn disk_storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    storages(config)
        .filter(|(key, _)| !key.starts_with("unused") && *key != "vmstate")
        .filter(|(key, _)| !config[*key].contains("media=cdrom"))
        .map(|(_, storage)| storage)
}

/// The storages of attached disks, of mount points and of the hook script, which runs at a stop too.
fn attached_storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    let of_script = hook_volume(config).map(|(storage, _)| storage);
    disk_storages(config).chain(host_paths(config).filter_map(storage_of)).chain(of_script)
}

/// The disks and mount points that are given by a path, without CD-ROM images.
fn host_paths(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    const KEYS: [&str; 5] = ["mp", "ide", "sata", "scsi", "virtio"];

    let volumes = config
        .iter()
        .filter(|(key, _)| KEYS.iter().any(|prefix| is_numbered(key, prefix)))
        .filter(|(_, line)| !line.contains("media=cdrom"))
        .map(|(_, line)| volume_in(line));
    let in_args = qemu_args(config)
        .split([',', ' ', '\'', '"'])
        .map(|word| word.split_once('=').map_or(word, |(_, value)| value));
    let raw = raw_mounts(config).map(|mount| mount.source);

    volumes.chain(in_args).chain(raw).filter(|path| path.starts_with('/'))
}

/// The storages without which a guest does not start, or starts without its data: those of its
/// volumes, and those of the folders and files that it names by their paths.
fn needed_storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    let of_volumes =
        storages(config).filter(|(key, _)| !key.starts_with("unused")).map(|(_, storage)| storage);
    let paths =
        host_paths(config).filter(|path| optional_mounts(config).all(|other| other != *path));

    of_volumes.chain(paths.filter_map(storage_of))
}

/// The storages that vzdump mounts for a container, which it does not start: those of its root disk
/// and of volumes with `backup=1`. It skips bind mounts (`pve-container`, `VZDump/LXC.pm`).
fn backed_up_storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    let is_included =
        |option: &str| matches!(option.strip_prefix("backup="), Some("1" | "yes" | "on" | "true"));
    storages(config)
        .filter(move |(key, _)| *key == "rootfs" || config[*key].split(',').any(is_included))
        .map(|(_, storage)| storage)
}

/// The storage that PVE mounts above `path`.
fn storage_of(path: &str) -> Option<&str> {
    path.strip_prefix("/mnt/pve/")?.split('/').next().filter(|name| !name.is_empty())
}

/// `startup: order=2,up=30,down=60`, where a bare number is the order.
fn startup_value<'a>(config: &'a BTreeMap<String, String>, key: &str) -> Option<&'a str> {
    config.get("startup")?.split(',').find_map(|part| match part.trim().split_once('=') {
        Some((name, value)) => (name == key).then_some(value),
        None => (key == "order").then_some(part.trim()),
    })
}

/// Volumes on storages that are not shared, bind mounts not marked as shared, and host devices.
fn container_locals(
    config: &BTreeMap<String, String>,
    shared: &BTreeSet<String>,
) -> (Vec<LocalVolume>, Vec<PassthroughDevice>) {
    let mut disks = Vec::new();
    let mut devices = Vec::new();
    for (key, line) in config {
        let unused = is_numbered(key, "unused");
        if key == "rootfs" || is_numbered(key, "mp") || unused {
            let name = volume_in(line);
            let option = |option: &str| line.split(',').any(|part| part == option);
            let on_shared =
                name.split_once(':').is_some_and(|(storage, _)| shared.contains(storage));
            // PVE heeds `shared=1` only for paths; a volume is shared if its storage is.
            if on_shared || (name.starts_with('/') && option("shared=1")) {
                continue;
            }

            let kind = match (name.starts_with('/'), unused) {
                (true, _) => VolumeKind::Mount,
                (false, true) => VolumeKind::Unused,
                (false, false) => VolumeKind::Disk,
            };
            disks.push(LocalVolume {
                name: name.to_owned(),
                kind,
                replicated: kind != VolumeKind::Mount && !option("replicate=0"),
                linked: is_linked(name),
                bytes: line.split(',').find_map(|part| bytes(part.strip_prefix("size=")?)),
            });
        } else if is_numbered(key, "dev")
            && !on_every_host(line.trim_start_matches("path="), shared)
        {
            devices.push(PassthroughDevice {
                key: key.clone(),
                mapped: false,
                prevents_migration: true,
            });
        } else if key == "lxc.mount.entry" {
            disks.extend(
                raw_mounts(config)
                    .filter(|mount| !mount.optional && !on_every_host(mount.source, shared))
                    .map(RawMount::volume),
            );
        }
    }

    (disks, devices)
}

/// A path of its host that a container mounts by an `lxc.mount.entry`. PVE ignores these lines and
/// migrates the container anyway; on the target it does not start, or starts without its data.
struct RawMount<'a> {
    source: &'a str,
    optional: bool,
}

impl RawMount<'_> {
    fn volume(self) -> LocalVolume {
        LocalVolume {
            name: self.source.to_owned(),
            kind: VolumeKind::Mount,
            replicated: false,
            linked: false,
            bytes: None,
        }
    }
}

fn raw_mounts(config: &BTreeMap<String, String>) -> impl Iterator<Item = RawMount<'_>> {
    config.get("lxc.mount.entry").into_iter().flat_map(|lines| lines.lines()).filter_map(|line| {
        // As in fstab(5): source, target, type, options.
        let mut fields = line.split_whitespace();
        let source = fields.next().filter(|source| source.starts_with('/'))?;
        let optional = fields
            .nth(2)
            .is_some_and(|options| options.split(',').any(|option| option == "optional"));
        Some(RawMount { source, optional })
    })
}

/// Whether a path exists on every host: system paths, the cluster's files, and shared storages.
fn on_every_host(path: &str, shared: &BTreeSet<String>) -> bool {
    const SYSTEM_PATHS: [&str; 14] = [
        "/dev/net",
        "/dev/fuse",
        "/dev/kmsg",
        "/dev/kvm",
        "/dev/null",
        "/dev/zero",
        "/dev/random",
        "/dev/urandom",
        "/lib/modules",
        "/usr/share",
        "/usr/lib",
        "/sys",
        "/proc",
        "/etc/pve",
    ];

    let path = path.split(',').next().unwrap_or_default();
    let below = |top: &str| {
        path.strip_prefix(top).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    SYSTEM_PATHS.into_iter().any(below)
        || storage_of(path).is_some_and(|storage| shared.contains(storage))
}

/// `8G`, `1.5G`, `512M`, `4096K`, `1T`, or plain bytes.
fn bytes(text: &str) -> Option<u64> {
    let (number, shift) = match text.char_indices().last()? {
        (end, 'K') => (&text[..end], 10),
        (end, 'M') => (&text[..end], 20),
        (end, 'G') => (&text[..end], 30),
        (end, 'T') => (&text[..end], 40),
        _ => (text, 0),
    };
    wire::Scalar::<&str>::Real((number.parse::<f64>().ok()? * 2f64.powi(shift)).ceil()).number()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fixed_addresses_come_from_a_container_or_from_cloud_init() {
        let config = [
            ("net0", "name=eth0,gw=192.0.2.1,hwaddr=BC:24:11:00:00:01,ip=192.0.2.60/24,ip6=auto"),
            ("net1", "name=eth1,hwaddr=BC:24:11:00:00:02,ip=dhcp"),
            ("net2", "virtio=BC:24:11:00:00:03,bridge=vmbr0,tag=20"),
            ("ipconfig2", "gw=198.51.100.1,ip=198.51.100.7/24"),
            ("ipconfig3", "ip=203.0.113.9/24"),
        ];
        let found = addresses(&config.map(|(key, line)| (key.into(), line.into())).into());
        let found: Vec<_> = found.iter().map(|(ip, mac)| (ip.to_string(), mac.0[5])).collect();
        assert_eq!(found, [("192.0.2.60".into(), 1), ("198.51.100.7".into(), 3)]);
    }

    fn config(lines: &[(&str, &str)]) -> BTreeMap<String, String> {
        lines.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect()
    }

    #[test]
    fn local_devices_and_volumes_keep_a_container_on_its_host() {
        let config = config(&[
            ("rootfs", "nas:203/vm-203-disk-0.raw,size=8G"),
            ("mp0", "local-lvm:vm-203-disk-1,mp=/data"),
            ("mp1", "/srv/media,mp=/media"),
            ("mp2", "/srv/same,mp=/same,shared=1"),
            ("dev0", "/dev/dri/renderD128"),
            ("dev1", "path=/dev/net/tun,mode=0666"),
            ("lxc.idmap", "u 0 100000 65536"),
            (
                "lxc.mount.entry",
                "/dev/net/tun dev/net/tun none bind,create=file\n\
                 /mnt/tank media none rbind,create=dir 0 0\n\
                 /dev/dri dev/dri none bind,optional,create=dir\n\
                 /dev/kmsg dev/kmsg none bind,create=file\n\
                 /mnt/pve/nas/films films none bind\n\
                 tmpfs tmp tmpfs defaults",
            ),
            ("mpx", "no"),
            ("onboot", "1"),
            ("startup", "order=2,up=30,down=90"),
        ]);
        let shared = BTreeSet::from(["nas".to_owned()]);

        let facts = facts(GuestKind::Ct, &config, None, &shared, |node| node.into());

        let local: Vec<_> =
            facts.local.iter().map(|volume| (volume.name.as_str(), volume.kind)).collect();
        let disk = ("local-lvm:vm-203-disk-1", VolumeKind::Disk);
        let mounts = ["/mnt/tank", "/srv/media"].map(|path| (path, VolumeKind::Mount));
        assert_eq!(local, [mounts[0], disk, mounts[1]]);
        assert!(facts.local[1].replicated && !facts.local[2].replicated);
        let devices: Vec<_> = facts.devices.iter().map(PassthroughDevice::described).collect();
        assert_eq!(devices, ["a device of its host (dev0)"], "every host has a tun");
        assert_eq!(facts.storages, BTreeSet::from(["local-lvm".to_owned(), "nas".to_owned()]));
        assert_eq!(facts.allowed, None);
        assert!(facts.onboot && !facts.protection);
        assert_eq!((facts.startup_order, facts.shutdown_seconds), (Some(2), Some(90)));
    }

    fn of_container(lines: &[(&str, &str)]) -> GuestConfiguration {
        let shared = BTreeSet::from(["nas", "films", "music"].map(str::to_owned));
        facts(GuestKind::Ct, &config(lines), None, &shared, |node| node.into())
    }

    #[test]
    fn a_container_needs_what_it_names_by_a_path() {
        let facts = of_container(&[
            ("mp0", "/mnt/pve/films/all,mp=/mnt/pve/inside,shared=1"),
            ("net0", "name=eth0,bridge=vmbr0,tag=10"),
            ("net1", "bridge=iot,name=eth1"),
            ("hookscript", "local:snippets/mount.sh"),
            (
                "lxc.mount.entry",
                "/mnt/pve/nas data none bind\n\
                 /mnt/pve/music music none bind,optional\n\
                 /dev/net/tun dev/net/tun none bind,optional\n\
                 /dev/ttyUSB0 dev/ttyUSB0 none bind,optional,create=file",
            ),
        ]);

        assert_eq!(facts.needed.iter().collect::<Vec<_>>(), ["films", "local", "nas"]);
        assert_eq!(facts.storages.iter().collect::<Vec<_>>(), ["films", "local", "music", "nas"]);
        assert_eq!(facts.bridges.iter().collect::<Vec<_>>(), ["iot", "vmbr0"]);
        assert_eq!(facts.optional_mounts, ["/dev/ttyUSB0"]);
        assert_eq!(facts.hook_script.unwrap().storage(), "local");
        assert_eq!(facts.local, []);

        let shared_script = of_container(&[("hookscript", "nas:snippets/mount.sh")]);
        assert_eq!((shared_script.hook_script, shared_script.needed.len()), (None, 1));
    }

    #[test]
    fn the_backup_of_a_container_needs_only_the_volumes_that_it_includes() {
        let facts = of_container(&[
            ("rootfs", "local-zfs:subvol-201-disk-0,size=8G"),
            ("mp0", "san:vm-201-disk-1,mp=/data,backup=1,size=8G"),
            ("mp1", "nas:201/vm-201-disk-2.raw,mp=/cache,size=8G"),
            ("mp2", "/mnt/pve/films,mp=/films,backup=1"),
            ("hookscript", "local:snippets/mount.sh"),
        ]);
        assert_eq!(facts.needed_for_backup.iter().collect::<Vec<_>>(), ["local-zfs", "san"]);
    }

    #[test]
    fn a_volume_is_local_and_replicated_as_pve_treats_it() {
        let facts = of_container(&[
            ("mp0", "local-zfs:subvol-201-disk-1,mp=/data,shared=1,size=1.5G"),
            ("unused0", "local-zfs:subvol-201-disk-2"),
        ]);
        let found: Vec<_> =
            facts.local.iter().map(|volume| (volume.replicated, volume.bytes)).collect();
        assert_eq!(found, [(true, Some(3 << 29)), (true, None)]);
    }

    #[test]
    fn only_changes_of_the_owner_change_the_checksum() {
        let disk = ("rootfs", "lvm:vm-201-disk-0,size=8G");
        let card = ("net0", "bridge=vmbr1");
        let before = of_container(&[disk, card]).checksum;
        let moved = [("rootfs", "lvm:vm-201-disk-1,size=8G"), card, ("lock", "backup")];
        assert_eq!(of_container(&moved).checksum, before);
        assert_eq!(of_container(&[disk, card, ("uid", "0193a7c2")]).checksum, before);
        assert_ne!(of_container(&[disk, ("net0", "bridge=vmbr0")]).checksum, before);
        assert_ne!(of_container(&[("rootfs", "nas:vm-201-disk-0,size=8G"), card]).checksum, before);
    }

    #[test]
    fn local_devices_and_volumes_of_a_vm_are_distinguished() {
        let body = br#"{"data":{"running":1,"allowed_nodes":["pve2"],
            "not_allowed_nodes":{"pve2":{},"pve3":{"unavailable_storages":["fast"]},
              "pve4":{"blocking-ha-resources":[{"sid":"vm:101","cause":"resource-affinity"}]}},
            "local_disks":[
              {"volid":"local:100/vm-100-disk-0.qcow2","cdrom":0,"shared":0,"replicate":1,"size":1024},
              {"volid":"local:100/vm-100-disk-1.qcow2","shared":0,"replicate":0},
              {"volid":"local:iso/debian.iso","cdrom":1,"shared":0},
              {"volid":"local:100/vm-100-cloudinit.qcow2","cdrom":1,"shared":0},
              {"volid":"local:100/vm-100-disk-2.qcow2","is_unused":1,"shared":0},
              {"volid":"local:9/base-9-disk-0.qcow2/100/vm-100-disk-3.qcow2","shared":0},
              {"volid":"/dev/disk/by-id/ata-one","cdrom":0,"shared":0,"replicate":1}],
            "local_resources":["hostpci0","usb0"],"mapped-resources":["usb0"],
            "mapped-resource-info":{"usb0":{"name":"key"}},"dependent-ha-resources":["vm:102"]}}"#;
        let precondition = wire::precondition(body).unwrap();
        let config = config(&[
            ("scsi0", "local:100/vm-100-disk-0.qcow2,size=1G"),
            ("ide2", "nas:iso/tools.iso,media=cdrom"),
            ("cpu", "host,flags=+aes"),
            ("parent", "before-upgrade"),
        ]);

        let found =
            facts(GuestKind::Vm, &config, Some(precondition), &BTreeSet::new(), |node| node.into());

        let kinds: Vec<_> = found.local.iter().map(|volume| volume.kind).collect();
        use VolumeKind::{CloudInit, Disk, Iso, Mount, Unused};
        assert_eq!(kinds, [Disk, Disk, Iso, CloudInit, Unused, Disk, Mount]);
        let copied: Vec<_> = found.local.iter().map(|volume| volume.replicated).collect();
        assert_eq!(copied, [true, false, false, false, true, true, false]);
        assert!(found.local[5].linked && !found.local[0].linked);
        assert_eq!(
            found.copied_volumes([&"host9".into()]),
            BTreeMap::from([("local".to_owned(), 1024)])
        );

        assert_eq!(found.barred.len(), 2, "allowed nodes stand there with nothing in them");
        assert_eq!(found.barred[&HostName::from("pve3")], "it has no storage fast");
        assert_eq!(
            found.barred[&HostName::from("pve4")],
            "an affinity rule keeps it away from vm:101"
        );

        let devices: Vec<_> = found
            .devices
            .iter()
            .map(|device| (device.described(), device.prevents_migration))
            .collect();
        assert_eq!(devices[0], ("a PCI device (hostpci0)".into(), true));
        assert_eq!(devices[1], ("a USB device (usb0, mapped)".into(), true));

        assert!(found.snapshots);
        assert_eq!(found.cpu.as_deref(), Some("host"));
        let storages: Vec<_> = found.storages.iter().map(String::as_str).collect();
        assert_eq!(storages, ["local", "nas"], "an image in the drive counts");
        assert_eq!(found.dependents, ["vm:102"]);
    }

    #[test]
    fn the_configuration_of_a_vm_stands_in_for_the_precondition() {
        let config = config(&[
            ("scsi0", "local-lvm:vm-100-disk-0,iothread=1,size=32G"),
            ("scsi1", "nas:100/vm-100-disk-1.qcow2,size=8G"),
            ("efidisk0", "local-lvm:vm-100-disk-2,efitype=4m,size=4M"),
            ("ide0", "none,media=cdrom"),
            ("ide2", "local:iso/debian.iso,media=cdrom"),
            ("scsihw", "virtio-scsi-single"),
            ("serial0", "socket"),
            ("usb0", "spice"),
            ("usb1", "host=1a86:7523"),
        ]);
        let shared = BTreeSet::from(["nas".to_owned()]);

        let guessed = Some(precondition_of(&config, &shared));
        let facts = facts(GuestKind::Vm, &config, guessed, &shared, |node| HostName::from(node));

        let local: Vec<_> = facts.local.iter().map(|volume| (volume.kind, volume.bytes)).collect();
        let small = (VolumeKind::EfiVariables, Some(4 << 20));
        assert_eq!(local, [small, (VolumeKind::Iso, None), (VolumeKind::Disk, Some(32 << 30))]);
        let devices: Vec<_> = facts.devices.iter().map(|device| &device.key).collect();
        assert_eq!(devices, ["usb1"]);
    }

    #[test]
    fn each_line_with_a_mapping_takes_one_of_its_devices() {
        let lines = config(&[
            ("hostpci0", "mapping=nic,pcie=1"),
            ("hostpci1", "pcie=1,mapping=nic"),
            ("hostpci2", "mapping=gpu,mdev=nvidia-63"),
            ("usb0", "mapping=stick"),
        ]);

        let two = MappingUse { takes: 2, ..MappingUse::default() };
        assert_eq!(mappings(&lines), [("nic".to_owned(), two)].into());
        assert!(cards(&lines).is_empty());
    }

    #[test]
    fn one_pci_card_serves_one_running_guest() {
        let with = |line: &str| GuestConfiguration {
            cards: cards(&config(&[("hostpci0", line)])),
            ..GuestConfiguration::default()
        };
        for (line, other, shares) in [
            ("0000:01:00.0,pcie=1", "pcie=1,host=01:00.0", true),
            ("0000:01:00", "0000:01:00.1", true),
            ("0000:01:10.1", "0000:01:10.2", false),
            ("0000:01:00.0;0000:01:00.1", "01:00.1", true),
            ("0000:00:02.0,mdev=i915-GVTg_V5_4", "0000:00:02.0,mdev=i915-GVTg_V5_4", false),
        ] {
            assert_eq!(with(line).shares_card(&with(other)), shares, "{line} and {other}");
        }
    }

    #[test]
    fn unused_volumes_are_not_needed_for_a_start() {
        let config = config(&[("rootfs", "nas:vm-1-disk-0"), ("unused0", "oldnas:vm-1-disk-0")]);
        let facts = facts(GuestKind::Ct, &config, None, &BTreeSet::new(), |node| node.into());
        assert_eq!(facts.storages.len(), 2);
        assert_eq!(facts.needed, ["nas".to_owned()].into());
    }

    #[test]
    fn devices_in_the_args_option_count_too() {
        let with = |args: &str| {
            let config = config(&[("cpu", "x86-64-v2-AES"), ("args", args)]);
            let facts = facts(GuestKind::Vm, &config, None, &BTreeSet::new(), |node| node.into());
            (facts.cpu.unwrap(), facts.devices.len())
        };
        let named = |cpu: &str, devices| (cpu.to_owned(), devices);

        assert_eq!(with("-device isa-applesmc,osk=x -smbios type=2"), named("x86-64-v2-AES", 0));
        assert_eq!(with("-cpu 'host,kvm=off' -vga none"), named("host", 0));
        assert_eq!(with("-device vfio-pci,host=01:00.0"), named("x86-64-v2-AES", 1));
        assert_eq!(with("-virtfs local,path=/srv/share,mount_tag=s"), named("x86-64-v2-AES", 1));
        assert_eq!(with("-chardev socket,path=/tmp/s,server=on"), named("x86-64-v2-AES", 0));
    }

    #[test]
    fn every_notation_of_a_cpu_type_is_parsed() {
        let spellings = [
            ("host", Some("host")),
            ("x86-64-v2-AES,flags=+pcid", Some("x86-64-v2-AES")),
            ("flags=+aes;-pcid,cputype=custom-lab", Some("custom-lab")),
            ("flags=+aes", None),
            ("", None),
        ];
        for (line, cpu) in spellings {
            assert_eq!(cpu_type(line), cpu, "{line}");
        }
    }

    #[test]
    fn a_plain_number_in_startup_is_the_order() {
        assert_eq!(startup_value(&config(&[("startup", "7")]), "order"), Some("7"));
        assert_eq!(startup_value(&config(&[("startup", "7,down=5")]), "down"), Some("5"));
        assert_eq!(startup_value(&config(&[]), "order"), None);
    }

    #[test]
    fn local_volumes_add_up_by_storage() {
        let config = config(&[
            ("rootfs", "local-zfs:subvol-203-disk-0,size=8G"),
            ("mp0", "local-zfs:subvol-203-disk-1,mp=/data,size=512M"),
            ("mp1", "scratch:subvol-203-disk-2,mp=/tmp,size=many"),
        ]);
        let facts = facts(GuestKind::Ct, &config, None, &BTreeSet::new(), |node| node.into());
        assert_eq!(
            facts.copied_volumes([&"host9".into()]),
            BTreeMap::from([("local-zfs".into(), (8 << 30) + (512 << 20))])
        );
    }
}
