//! The response that lists the cluster's PCI resource mappings.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::data;

/// `GET /cluster/mapping/pci`: for each mapping, the node of each of its devices. An entry with
/// several paths is one device with several functions.
pub fn pci_mappings(body: &[u8]) -> Result<BTreeMap<String, Vec<String>>, String> {
    #[derive(Deserialize)]
    struct Mapping {
        id: String,
        #[serde(default)]
        map: Vec<String>,
    }

    let node = |entry: &String| {
        entry.split(',').find_map(|option| option.strip_prefix("node=")).map(str::to_owned)
    };
    Ok(data::<Vec<Mapping>>(body)?
        .into_iter()
        .map(|mapping| (mapping.id, mapping.map.iter().filter_map(node).collect()))
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_entry_of_a_mapping_is_one_device() {
        let body = br#"{"data":[{"id":"empty"},{"id":"gpu","map":[
            "id=8086:4680,iommugroup=17,node=pve2,path=0000:00:02.1",
            "id=8086:4680,iommugroup=18,node=pve2,path=0000:00:02.2",
            "node=pve3,path=0000:01:00.0;0000:01:00.1,id=10de:2204"]}]}"#;

        let mappings = pci_mappings(body).unwrap();
        assert_eq!(mappings["gpu"], ["pve2", "pve2", "pve3"]);
        assert!(mappings["empty"].is_empty());
    }
}
