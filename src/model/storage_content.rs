//! What the content types of a storage say about the volumes and backups of guests.

/// The content types for guests that every version of PVE knows.
const CLASSIC_TYPES: [&str; 2] = ["images", "rootdir"];
/// The finer ones that PVE 9.3 has added. Older versions reject these in a request.
const VOLUME_TYPES: [&str; 3] = ["vm-vol", "ct-vol", "vm-state"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StorageContent {
    /// Whether it can hold the volumes of guests, and not only backups, ISO images and the like.
    pub holds_disks: bool,
    pub holds_backups: bool,
    /// It takes the disks of VMs, but not the memory of a hibernated one.
    pub refuses_vm_state: bool,
    /// It lists a content type of PVE 9.3.
    pub has_volume_types: bool,
}

impl StorageContent {
    /// A storage whose content is not listed may hold anything.
    pub const ANY: StorageContent = StorageContent {
        holds_disks: true,
        holds_backups: true,
        refuses_vm_state: false,
        has_volume_types: false,
    };

    /// Reads PVE's list, such as `backup,ct-vol`.
    pub fn parse(list: Option<&str>) -> StorageContent {
        let Some(list) = list else { return StorageContent::ANY };
        let has = |wanted: &str| list.split(',').any(|kind| kind.trim() == wanted);
        let has_volume_types = VOLUME_TYPES.into_iter().any(has);

        StorageContent {
            holds_disks: has_volume_types || CLASSIC_TYPES.into_iter().any(has),
            holds_backups: has("backup"),
            refuses_vm_state: has("vm-vol") && !has("vm-state") && !has("images"),
            has_volume_types,
        }
    }

    /// The `content` parameter that selects the storages for guests in any version of PVE.
    pub fn classic_filter() -> String {
        CLASSIC_TYPES.join(",")
    }

    /// The same with the content types of PVE 9.3.
    pub fn full_filter() -> String {
        [CLASSIC_TYPES.as_slice(), &VOLUME_TYPES].concat().join(",")
    }
}
