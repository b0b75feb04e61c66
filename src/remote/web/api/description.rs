//! `GET /api/v1/openapi.json`: the description of every HTTP route.
//!
//! The routes are described in `openapi.yaml`. The documents keep the schemas that `--json` is
//! tested against, so that there is one of each. It needs no token: it says nothing about a home.

use std::sync::LazyLock;

use axum::http::StatusCode;
use axum::response::Response;
use serde_json::Value;

use super::access::json;

const ROUTES: &str = include_str!("openapi.yaml");
const DOCUMENTS: [(&str, &str); 6] = [
    ("Status", include_str!("schemas/status.schema.json")),
    ("Plan", include_str!("schemas/plan.schema.json")),
    ("Why", include_str!("schemas/why.schema.json")),
    ("Agenda", include_str!("schemas/agenda.schema.json")),
    ("Week", include_str!("schemas/week.schema.json")),
    ("History", include_str!("schemas/history.schema.json")),
];

static DESCRIPTION: LazyLock<Value> = LazyLock::new(|| {
    let mut whole: Value = serde_yaml::from_str(ROUTES).expect("the tests read it");
    whole["info"]["version"] = env!("CARGO_PKG_VERSION").into();
    for (name, schema) in DOCUMENTS {
        // References within a schema must start at the root of the description.
        let moved = schema.replace("\"#/", &format!("\"#/components/schemas/{name}/"));
        whole["components"]["schemas"][name] =
            serde_json::from_str(&moved).expect("the tests read it");
    }
    whole
});

pub(super) async fn serve() -> Response {
    json(StatusCode::OK, &*DESCRIPTION)
}
