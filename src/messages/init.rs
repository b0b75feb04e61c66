//! What `spot init` asks and finds.

use super::Row;

pub const ROWS: &[Row] = &[
    ("certificate/unknown", "the cluster does not know the certificate of {host}", ""),
    ("ended", "the input ended before all questions were answered", ""),
];
