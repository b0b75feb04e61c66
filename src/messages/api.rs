//! Why the HTTP API refuses a request, and why the command line cannot use it.

use super::Row;

pub const ROWS: &[Row] = &[
    ("no_route", "the API has no {method} {path}", "/api/v1/openapi.json lists all routes"),
    (
        "too_many",
        "too many requests are already waiting or streaming",
        "try again in a few seconds",
    ),
];
