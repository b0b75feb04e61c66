//! PVE's JSON in the variants that occur in practice.

use super::*;

#[test]
fn every_perl_notation_of_numbers_and_booleans_is_parsed() {
    let parse = |json: &str| serde_json::from_str::<Scalar>(json).unwrap();
    for (json, number, flag) in [
        ("1", Some(1), Some(true)),
        ("\"1\"", Some(1), Some(true)),
        ("1.0", Some(1), None),
        ("true", Some(1), Some(true)),
        ("false", Some(0), Some(false)),
        ("0", Some(0), Some(false)),
        ("\"\"", None, Some(false)),
        ("null", None, None),
        ("-1", None, None),
        ("\"3.0\"", Some(3), None),
        ("[1]", None, None),
        ("{\"a\":1}", None, None),
        ("1e300", None, None),
    ] {
        assert_eq!((parse(json).number(), parse(json).flag()), (number, flag), "{json}");
    }
}

#[test]
fn a_status_without_a_cluster_is_refused() {
    let alone = br#"{"data":[{"type":"node","name":"pve1","nodeid":0,"online":1,"local":1}]}"#;
    assert!(cluster_status(alone).unwrap_err().contains("no cluster"));

    let garbled = br#"{"data":[{"type":"cluster","quorate":1},{"type":"node","name":"pve1"}]}"#;
    assert!(cluster_status(garbled).unwrap_err().contains("`online` of pve1"));
}

#[test]
fn a_token_expires_with_its_own_date_or_that_of_its_user() {
    let body = br#"{"data":[
        {"userid":"root@pam","expire":0,"tokens":null},
        {"userid":"ada@pve","expire":500,"tokens":[{"tokenid":"spot","expire":900}]},
        {"userid":"spot@pve","expire":0,"tokens":[
            {"tokenid":"spot","expire":"700","privsep":1},{"tokenid":"spot2","expire":0}]}]}"#;

    let expiry = |token| token_expiry(body, token).unwrap().map(|at| at.as_second());
    let tokens = ["spot@pve!spot", "spot@pve!spot2", "ada@pve!spot", "root@pam!x", "bob@pve!x"];
    assert_eq!(tokens.map(expiry), [Some(700), None, Some(500), None, None]);
}

#[test]
fn the_uid_of_a_guest_changes_nothing() {
    let guest = |more: &str| {
        let entry = format!(r#"{{"type":"qemu","id":"qemu/203","vmid":203,"node":"pve3"{more}}}"#);
        resources(format!(r#"{{"data":[{entry}]}}"#).as_bytes()).unwrap()
    };
    assert_eq!(guest(r#","uid":"0193a7c2-7f00-7b1e-8a52-3c9d41e6f0aa""#), guest(""));
}

#[test]
fn numbers_may_be_strings() {
    let body = br#"{"data":[
        {"type":"lxc","id":"lxc/203","vmid":"203","node":"pve3","status":"unknown",
         "lock":"backup"},
        {"type":"pool","pool":"x","id":"/pool/x"},
        {"type":"storage","id":"storage/pve1/s","storage":"s","node":"pve1","shared":"1",
         "status":"available"}]}"#;

    let seen = resources(body).unwrap();
    assert_eq!(seen.guests[0].vmid, 203);
    assert!(seen.guests[0].container);
    assert_eq!(seen.guests[0].lock.as_deref(), Some("backup"));
    assert!(seen.storages[0].shared && seen.storages[0].available);
}

#[test]
fn a_mapped_device_migrates_only_if_marked_for_live_migration() {
    let body = |running: u8, live: &str| {
        format!(
            r#"{{"data":{{"running":{running},"allowed_nodes":["pve2"],"local_disks":[],
            "local_resources":[],"mapped-resources":["hostpci0"],
            "mapped-resource-info":{{"hostpci0":{{"name":"gpu"{live}}}}}}}}}"#
        )
    };
    let prevents_migration = |running, live| {
        let devices = precondition(body(running, live).as_bytes()).unwrap().devices;
        assert!(devices.len() == 1 && devices[0].mapped && devices[0].key == "hostpci0");
        devices[0].prevents_migration
    };

    assert!(prevents_migration(1, ""));
    assert!(!prevents_migration(1, r#","live-migration":1"#));
    assert!(!prevents_migration(0, ""));
}

#[test]
fn container_preconditions_use_dashes() {
    let body = br#"{"data":{"running":0,"allowed-nodes":["pve2"],"not-allowed-nodes":{}}}"#;
    assert_eq!(precondition(body).unwrap().allowed, Some(vec!["pve2".to_owned()]));
}

#[test]
fn raw_lxc_options_are_parsed_beside_those_of_pve() {
    let body = br#"{"data":{"cores":2,"hostname":"media","lxc":[
        ["lxc.mount.entry","/mnt/tank media none rbind"],
        ["lxc.idmap","u 0 100000 1000"],["lxc.mount.entry","/srv srv none bind"]]}}"#;

    let config = guest_config(body).unwrap();
    assert_eq!(config["lxc.mount.entry"], "/mnt/tank media none rbind\n/srv srv none bind");
    assert_eq!((config["cores"].as_str(), config["hostname"].as_str()), ("2", "media"));
    assert!(!config.contains_key("lxc"));
}

/// PVE 9 has rules, PVE 8 has groups; a faulty or disabled rule has no effect.
#[test]
fn ha_rules_and_groups_define_where_resources_belong() {
    let rules = br#"{"data":[
        {"rule":"home","type":"node-affinity","resources":"vm:100,ct:101","nodes":"pve1:2,pve2","strict":1},
        {"rule":"apart","type":"resource-affinity","affinity":"negative","resources":"vm:100,vm:102"},
        {"rule":"off","type":"node-affinity","resources":"vm:103","nodes":"pve1","disable":1},
        {"rule":"bad","type":"node-affinity","resources":"vm:104","nodes":"pve9","errors":{"nodes":["gone"]}},
        {"rule":"off","type":"node-affinity","resources":"vm:105","nodes":"pve2","affinity":"negative"},
        {"rule":"odd","type":"node-affinity","resources":"vm:106","nodes":"pve2","affinity":"perhaps"},
        {"rule":"new","type":"zone-affinity","resources":"vm:107","zones":"cellar"}
    ]}"#;
    let place = |name: &str, resources: &[&str], strict, failback| HaAffinity {
        name: name.into(),
        resources: resources.iter().map(ToString::to_string).collect(),
        nodes: vec![("pve1".into(), 2), ("pve2".into(), 0)],
        avoids: false,
        strict,
        failback,
        unknown: None,
    };

    let found = ha_rules(rules).unwrap();
    assert_eq!(found[0], place("home", &["vm:100", "ct:101"], true, true));
    let others: Vec<(bool, String)> = found[1..]
        .iter()
        .map(|rule| (rule.avoids, rule.unknown.clone().unwrap_or_default()))
        .collect();
    let odd = |word: &str| (false, word.to_owned());
    assert_eq!(
        others,
        [(true, String::new()), odd("affinity: perhaps"), odd("type: zone-affinity")]
    );

    let groups = br#"{"data":[
        {"group":"home","type":"group","nodes":"pve1:2,pve2","restricted":0,"nofailback":1}
    ]}"#;
    assert_eq!(ha_groups(groups).unwrap(), [place("home", &[], false, false)]);

    let resources = br#"{"data":[
        {"sid":"vm:100","type":"vm","state":"started","group":"home"},
        {"sid":"ct:101","type":"ct","state":"started","failback":0}
    ]}"#;
    let started = |sid: &str, group: Option<&str>, failback| HaResource {
        sid: sid.into(),
        state: Some("started".into()),
        group: group.map(Into::into),
        failback,
    };
    let known = ha_resources(resources).unwrap();
    assert_eq!(known, [started("vm:100", Some("home"), true), started("ct:101", None, false)]);
}

#[test]
fn an_error_contains_its_message_and_parameters() {
    let body = br#"{"data":null,"errors":{"target":"target is local node."},
        "message":"Parameter verification failed.\n"}"#;
    assert_eq!(
        error_text(body).unwrap(),
        "Parameter verification failed.; target: target is local node."
    );
    assert_eq!(error_text(b""), None);
}

/// The total number of corrupted replies, divided among the kinds of reply.
const SPOILT: usize = 20_000;

type Fact = std::collections::BTreeSet<String>;

/// The facts that decisions depend on, one per line; an error contains no facts.
fn facts(name: &str, body: &[u8]) -> Result<Fact, String> {
    let lines = |lines: Vec<String>| lines.into_iter().collect::<Fact>();
    Ok(match name {
        name if name.contains("status") && !name.contains("node") => {
            let status = cluster_status(body)?;
            let mut facts: Vec<String> = status
                .nodes
                .iter()
                .map(|node| format!("{} online {}", node.node, node.online))
                .collect();
            facts.push(format!("quorate {}", status.quorate));
            lines(facts)
        }
        name if name.contains("resources") => {
            let guests = resources(body)?.guests;
            lines(guests.iter().map(|guest| format!("{} on {}", guest.vmid, guest.node)).collect())
        }
        name if name.contains("qemu") => {
            lines(guests(body)?.iter().map(|guest| format!("{}", guest.vmid)).collect())
        }
        name if name.contains("config-nodes") => {
            lines(configured_votes(body)?.iter().map(|(n, v)| format!("{n} {v}")).collect())
        }
        name if name.contains("permissions") => permissions(body)?
            .iter()
            .flat_map(|(path, names)| names.keys().map(move |name| format!("{path} {name}")))
            .collect(),
        _ => {
            // The facts of these are not compared, but none of them may panic.
            let _ = (tasks(body), task_status(body), node_status(body), guest_config(body));
            let _ = (storages_missing(body), precondition(body), backup_jobs(body), word(body));
            let _ = (upid(body), error_text(body), report(body));
            Fact::new()
        }
    })
}

/// Removes one value or replaces it with garbage; returns its key, if it had one.
fn spoil(value: &mut serde_json::Value, random: &mut fastrand::Rng) -> Option<String> {
    use serde_json::{Value, json};

    let nonsense = [json!(null), json!({}), json!([]), json!(-1), json!(1e300), json!([[1]])];
    match value {
        Value::Object(map) if !map.is_empty() => {
            let nth = random.usize(..map.len());
            let key = map.keys().nth(nth).expect("below its length").clone();
            let inside = map.get_mut(&key).expect("its own key");
            if (inside.is_object() || inside.is_array()) && random.u8(..) > 20 {
                return spoil(inside, random);
            }

            match random.usize(..=nonsense.len()) {
                0 => {
                    map.remove(&key);
                }
                nth => *inside = nonsense[nth - 1].clone(),
            }
            Some(key)
        }
        Value::Array(items) if !items.is_empty() => {
            let nth = random.usize(..items.len());
            spoil(&mut items[nth], random)
        }
        _ => None,
    }
}

/// However a reply is corrupted, the parser never panics, and no host, guest or vote is misread or
/// silently lost. Garbled values are errors, and therefore gaps.
#[test]
fn a_damaged_answer_is_a_gap_and_never_another_fact() {
    let folder = format!("{}/../../tests/recorded/client", env!("CARGO_MANIFEST_DIR"));
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap()).collect();
    files.retain(|file| file.file_name().to_string_lossy().ends_with(".json"));
    files.sort_by_key(std::fs::DirEntry::file_name);

    for (seed, file) in (1..).zip(&files) {
        let name = file.file_name().to_string_lossy().into_owned();
        let body = std::fs::read(file.path()).unwrap();
        let whole: serde_json::Value = serde_json::from_slice(&body).unwrap();
        let honest = facts(&name, &body);
        let mut random = fastrand::Rng::with_seed(seed);

        for _ in 0..SPOILT / files.len() / 2 {
            let mut bytes = body.clone();
            for _ in 0..random.usize(1..4) {
                let at = random.usize(..bytes.len());
                match random.u8(..3) {
                    0 => bytes[at] = random.u8(..),
                    1 => bytes.truncate(at.max(1)),
                    _ => bytes.insert(at, b"{}[]\"\\,:\x00\xff"[random.usize(..10)]),
                }
            }
            let _ = facts(&name, &bytes);

            let mut spoilt = whole.clone();
            let key = spoil(&mut spoilt, &mut random);
            let (Ok(honest), Ok(read)) = (&honest, facts(&name, spoilt.to_string().as_bytes()))
            else {
                continue;
            };

            let more: Vec<&String> = read.difference(honest).collect();
            let less = honest.difference(&read).count();
            // An unreadable privilege counts as not granted.
            let careful = more.is_empty() && (less == 0 || name.contains("permissions"));
            // A changed name or number cannot be told from a valid one.
            let renamed =
                matches!(key.as_deref(), Some("name" | "vmid" | "node" | "type" | "data"));
            assert!(careful || renamed, "{name}, seed {seed}: {key:?}: {more:?} {less}\n{spoilt}");
        }
    }
}

#[test]
fn an_uptime_that_cannot_be_true_counts_as_missing() {
    let status =
        |uptime: u64| node_status(format!(r#"{{"data":{{"uptime":{uptime}}}}}"#).as_bytes());
    assert_eq!(status(86_400).unwrap().uptime_seconds, 86_400);
    assert!(status(370_000_000_000).is_err() && status(u64::MAX).is_err());
}

#[test]
fn missing_storages_keep_their_order_from_one_response_to_the_next() {
    let body = br#"{"data": [{"storage": "nas", "content": "images"}, {"storage": "films", "content": "images"}]}"#;
    assert_eq!(storages_missing(body).unwrap(), ["films", "nas"]);
}
