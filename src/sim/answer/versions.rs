//! What older releases of PVE lack, from 7.4 on.
//!
//! Releases 8.4 and 9.2 were recorded; the others are taken from PVE's own history (`git log` of
//! its packages). PVE answers an unknown parameter with 400, so a client of a cluster with mixed
//! releases must know since when each parameter exists.

/// A release: `(8, 4)`.
type Release = (u32, u32);

/// The newest recorded release.
pub(super) const NEWEST: Release = (9, 2);
/// The body of an error contains its text too (pve-http-server 5.2.0); before, only the status line
/// does.
pub(super) const MESSAGES: Release = (8, 4);
/// The text of a refused token no longer depends on the cause. (In 8.4 and 9.1 since early 2026;
/// the recorded ones do so.)
pub(super) const ONE_REFUSAL: Release = (8, 4);
/// The migration check of a running VM lists the allowed nodes.
pub(super) const ALLOWED_WHILE_RUNNING: Release = (8, 0);
/// Devices mapped for the whole cluster, and the details of each.
pub(super) const MAPPED: Release = (8, 0);
pub(super) const MAPPED_IN_FULL: Release = (8, 4);
/// The HA state of a host, listed among the resources.
pub(super) const HOST_IN_HA: Release = (8, 3);
/// The content types `vm-vol`, `ct-vol` and `vm-state`.
pub(super) const VOLUME_TYPES: Release = (9, 3);

/// The release that introduced a parameter; `(0, 0)` if it always existed.
pub(super) fn introduced_in(parameter: &str) -> Release {
    match parameter {
        "with-conntrack-state" => (9, 0),
        "overrule-shutdown" => (8, 2),
        _ => (0, 0),
    }
}

/// The error text of older releases for a token: unknown (`None`), expired, or with a wrong secret.
pub(super) fn refused_token(id: &str, expired: Option<bool>) -> String {
    let (user, name) = id.split_once('!').unwrap_or((id, ""));
    match expired {
        None => format!("no such token '{name}' for user '{user}'"),
        Some(true) => format!("token '{name}' access expired"),
        Some(false) => "invalid token value!".into(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use crate::World;
    use crate::answer::{ApiRequest, ApiResponse, answer};

    fn world(version: &str) -> World {
        World::read(&format!(
            "hosts: [{{name: a, version: '{version}'}}, {{name: b, version: '{version}'}}]\n\
             storages: [{{name: s, shared: true, kind: nfs}}]\n\
             guests:\n\
             \x20 - {{vmid: 100, kind: vm, host: a, disks: [{{storage: s}}]}}\n\
             \x20 - {{vmid: 200, kind: ct, host: a, disks: [{{storage: s}}]}}\n\
             tokens: [{{id: 'u@pve!t', secret: s}}]\n"
        ))
        .unwrap()
    }

    fn ask(world: &mut World, secret: &str, call: &str, form: &[(&str, &str)]) -> ApiResponse {
        let (method, path) = call.split_once(' ').unwrap();
        let form = form.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
        let request = ApiRequest {
            method: method.into(),
            path: path.into(),
            query: Vec::new(),
            form,
            authorization: Some(format!("PVEAPIToken=u@pve!t={secret}")),
        };
        answer(world, &"a".into(), &request)
    }

    fn body(response: &ApiResponse) -> Value {
        serde_json::from_slice(&response.body).unwrap()
    }

    #[test]
    fn unknown_parameters_are_refused() {
        let form = [("target", "b"), ("online", "1"), ("with-conntrack-state", "1")];
        for (version, status) in [("7.4-17", 400), ("8.4.21", 400), ("9.0.3", 200), ("9.2.11", 200)]
        {
            let mut world = world(version);
            let response = ask(&mut world, "s", "POST /nodes/a/qemu/100/migrate", &form);

            assert_eq!(response.status, status, "{version}: {response:?}");
            if status == 400 {
                let text = body(&response)["errors"]["with-conntrack-state"].clone();
                assert!(text.as_str().unwrap().contains("not defined in schema"), "{text}");
            }
        }
    }

    #[test]
    fn older_releases_lack_newer_features() {
        for (version, allowed, mapped, of_containers, has_message, refusal) in [
            ("7.4-17", false, false, false, false, "invalid token value!"),
            ("8.1.4", true, true, false, false, "invalid token value!"),
            ("8.4.21", true, true, false, true, "Authentication failed!"),
            ("9.2.11", true, true, true, true, "Authentication failed!"),
        ] {
            let mut world = world(version);

            let seen = body(&ask(&mut world, "s", "GET /nodes/a/qemu/100/migrate", &[]));
            assert_eq!(seen["data"].get("allowed_nodes").is_some(), allowed, "{version}: {seen}");
            assert_eq!(seen["data"].get("mapped-resources").is_some(), mapped, "{version}: {seen}");

            let seen = ask(&mut world, "s", "GET /nodes/a/lxc/200/migrate", &[]);
            assert_eq!(seen.status == 200, of_containers, "{version}: {seen:?}");

            let failed = ask(&mut world, "s", "GET /nodes/a/qemu/999/config", &[]);
            assert_eq!(body(&failed).get("message").is_some(), has_message, "{version}");
            assert!(failed.reason.contains("does not exist"), "{version}: {failed:?}");
            assert_eq!(ask(&mut world, "other", "GET /version", &[]).reason, refusal, "{version}");

            let seen = body(&ask(&mut world, "s", "GET /version", &[]));
            assert!(version.starts_with(seen["data"]["release"].as_str().unwrap()), "{seen}");
        }
    }
}
