//! What `spot init` asks and finds.

use super::Row;

pub const ROWS: &[Row] = &[
    // The cluster.
    ("certificate/unknown", "the cluster does not know the certificate of {host}", ""),
    // Questions in general, and the end.
    ("ended", "the input ended before all questions were answered", ""),
];
