//! What `spot check` finds where policies, cluster and machine disagree.

use super::Row;

pub const ROWS: &[Row] = &[(
    "against/no_folder",
    "--against compares policies in a git checkout; name their folder, as in `spot check --against main policies`",
    "",
)];
