//! What a guest is for, as far as its name and its tags show it.

use spot_model::ObservedGuest;

/// A service that the house misses at once, although it shows hardly any load.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EssentialRole {
    Dns,
    Router,
    HomeAutomation,
    Vpn,
    ReverseProxy,
    MailServer,
    CameraRecorder,
    KubernetesNode,
    Nas,
    BackupServer,
}

const ROLES: [(EssentialRole, &str); 10] = [
    (EssentialRole::Dns, "dns dhcp pihole adguard unbound technitium blocky bind dnsmasq powerdns"),
    (
        EssentialRole::Router,
        "router firewall fw gateway opnsense pfsense openwrt vyos ipfire routeros mikrotik sophos",
    ),
    (
        EssentialRole::HomeAutomation,
        "homeassistant haos hass hassio ha openhab iobroker homebridge zigbee zwave mqtt mosquitto",
    ),
    (
        EssentialRole::Vpn,
        "vpn openvpn pivpn wireguard wg wgeasy tailscale headscale netbird zerotier",
    ),
    (
        EssentialRole::ReverseProxy,
        "proxy reverseproxy proxymanager npm npmplus nginx haproxy traefik caddy swag zoraxy \
         cloudflared pangolin",
    ),
    (
        EssentialRole::MailServer,
        "mail email mailserver mailcow mailu smtp imap postfix dovecot stalwart pmg",
    ),
    (
        EssentialRole::CameraRecorder,
        "nvr cctv camera frigate zoneminder shinobi blueiris motioneye scrypted agentdvr",
    ),
    (EssentialRole::KubernetesNode, "kubernetes kube k8s k3s k0s rke2 talos"),
    (
        EssentialRole::Nas,
        "nas truenas freenas openmediavault omv unraid xpenology dsm fileserver samba smb nfs",
    ),
    (EssentialRole::BackupServer, "pbs proxmoxbackup backupserver"),
];

/// The ports on which well-known services listen unless their owner has changed that.
const USUAL_PORTS: [(&str, &str); 10] = [
    ("jellyfin", "8096"),
    ("emby", "8096"),
    ("plex", "32400"),
    ("navidrome", "4533"),
    ("immich", "2283"),
    ("ollama", "11434"),
    ("minecraft", "25565"),
    ("paperless", "8000"),
    ("photoprism", "2342"),
    ("nextcloud", "443"),
];

/// A shorter word counts only where it stands alone: `ha` is not in `share`, nor `nas` in `jonas`.
const SHORTEST_PART_OF_A_WORD: usize = 6;

impl EssentialRole {
    pub fn of(guest: &ObservedGuest) -> Option<EssentialRole> {
        ROLES
            .iter()
            .find(|(_, words)| words.split(' ').any(|word| is_called(guest, word)))
            .map(|(role, _)| *role)
    }

    /// `a DNS server`
    pub fn described(self) -> &'static str {
        match self {
            EssentialRole::Dns => "a DNS server",
            EssentialRole::Router => "a router",
            EssentialRole::HomeAutomation => "home automation",
            EssentialRole::Vpn => "a VPN",
            EssentialRole::ReverseProxy => "a reverse proxy",
            EssentialRole::MailServer => "a mail server",
            EssentialRole::CameraRecorder => "a camera recorder",
            EssentialRole::KubernetesNode => "a Kubernetes node",
            EssentialRole::Nas => "a NAS",
            EssentialRole::BackupServer => "a backup server",
        }
    }

    /// The service starts such a guest when other guests or backups need it.
    pub fn is_storage_server(self) -> bool {
        matches!(self, EssentialRole::Nas | EssentialRole::BackupServer)
    }
}

pub fn usual_port(guest: &ObservedGuest) -> Option<&'static str> {
    USUAL_PORTS.iter().find(|(service, _)| is_called(guest, service)).map(|(_, port)| *port)
}

fn is_called(guest: &ObservedGuest, word: &str) -> bool {
    guest.name.iter().chain(guest.tags.iter()).any(|name| {
        let name = name.to_lowercase();
        let parts: Vec<_> = name.split(|c: char| !c.is_ascii_alphabetic()).collect();
        let has_digit = word.contains(|c: char| c.is_ascii_digit());
        parts.contains(&word)
            || (has_digit && name.contains(word))
            || (word.len() >= SHORTEST_PART_OF_A_WORD && parts.concat().contains(word))
    })
}

#[cfg(test)]
mod tests {
    use spot_model::{GuestKind, RunState};

    use super::*;

    #[test]
    fn the_names_that_installers_and_owners_give_are_recognised() {
        use EssentialRole::*;
        for (name, role) in [
            ("Pi-hole2", Some(Dns)),
            ("adguardhome", Some(Dns)),
            ("dns01", Some(Dns)),
            ("OPNsense", Some(Router)),
            ("haos14.1", Some(HomeAutomation)),
            ("home-assistant", Some(HomeAutomation)),
            ("zigbee2mqtt", Some(HomeAutomation)),
            ("truenas-scale", Some(Nas)),
            ("proxmox-backup-server", Some(BackupServer)),
            ("wg-easy", Some(Vpn)),
            ("nginxproxymanager", Some(ReverseProxy)),
            ("mail01", Some(MailServer)),
            ("frigate", Some(CameraRecorder)),
            ("k3s-worker2", Some(KubernetesNode)),
            ("proxmox-test", None),
            ("jonas-desktop", None),
            ("shared-games", None),
        ] {
            let plain = ObservedGuest::plain(GuestKind::Vm, "a".into(), RunState::Running);
            let guest = ObservedGuest { name: Some(name.into()), ..plain };
            assert_eq!(EssentialRole::of(&guest), role, "{name}");
        }
    }
}
