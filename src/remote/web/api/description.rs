//! `GET /api/v1/openapi.json`: the description of every HTTP route.
//!
//! The routes are described in `openapi.yaml`, and the schemas of the documents are derived from
//! their types. It needs no token, because it says nothing about a home.

use std::sync::LazyLock;

use axum::http::StatusCode;
use axum::response::Response;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value};
use spot_planner::status::week::Week;
use spot_planner::status::{Agenda, PlanView, Status, WhyView};

use super::access::json;
use crate::control::HistoryDocument;

const ROUTES: &str = include_str!("openapi.yaml");

static DESCRIPTION: LazyLock<Value> = LazyLock::new(|| {
    let mut whole: Value = serde_yaml::from_str(ROUTES).expect("the tests read it");
    whole["info"]["version"] = env!("CARGO_PKG_VERSION").into();
    for (name, schema) in document_schemas() {
        whole["components"]["schemas"][name] = schema;
    }
    whole
});

/// The schemas of the documents that the API serves, and of their parts.
fn document_schemas() -> Map<String, Value> {
    let mut settings = SchemaSettings::draft2020_12().for_serialize();
    settings.definitions_path = "/components/schemas".into();
    let mut generator = settings.into_generator();
    generator.subschema_for::<(Status, PlanView, WhyView, Agenda, Week, HistoryDocument)>();
    generator.take_definitions(true)
}

pub(super) async fn serve() -> Response {
    json(StatusCode::OK, &*DESCRIPTION)
}
