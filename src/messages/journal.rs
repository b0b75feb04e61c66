//! The sentences of the journal, by the names of its entries.
//!
//! They state only what was observed: `powering off host3`, later `host3 is off`.

use super::Row;

pub const ROWS: &[Row] =
    &[("host_left/others", "{host} was shut down or rebooted, but not by spot", "")];
