//! The documents of the API: the same JSON that the commands print with `--json`.

use axum::extract::Path;
use axum::http::{StatusCode, Uri};
use axum::response::Response;
use serde_json::Value;
use spot_model::HostName;
use spot_planner::status::History;

use super::access::{ApiCaller, ApiError, json};
use super::options::Options;
use crate::control::{ClientMessage, HistoryDocument, Query, ServerMessage};

/// The defaults and the limits of `spot agenda --days` and `spot history --last`.
const DAYS: u32 = 7;
const DAYS_AT_MOST: u32 = 400;
const ENTRIES: u32 = 200;
const ENTRIES_AT_MOST: u32 = 10_000;

pub(super) async fn status(caller: ApiCaller, uri: Uri) -> Result<Response, ApiError> {
    Options::read(&uri, &[], &[])?;
    Ok(json(StatusCode::OK, &document(&caller, Query::Status).await?))
}

pub(super) async fn plan(caller: ApiCaller, uri: Uri) -> Result<Response, ApiError> {
    Options::read(&uri, &[], &[])?;
    Ok(json(StatusCode::OK, &document(&caller, Query::Plan).await?))
}

pub(super) async fn host(
    caller: ApiCaller,
    Path(host): Path<String>,
    uri: Uri,
) -> Result<Response, ApiError> {
    Options::read(&uri, &[], &[])?;
    // This query fails only for a name that is unknown.
    let why = document(&caller, Query::Why { host: HostName::new(host) })
        .await
        .map_err(|error| ApiError { status: StatusCode::NOT_FOUND, ..error })?;
    Ok(json(StatusCode::OK, &why))
}

pub(super) async fn agenda(caller: ApiCaller, uri: Uri) -> Result<Response, ApiError> {
    let days = Options::read(&uri, &[], &["days"])?.number("days", DAYS_AT_MOST)?;
    let query = Query::Agenda { days: days.unwrap_or(DAYS), from: None };
    Ok(json(StatusCode::OK, &document(&caller, query).await?))
}

pub(super) async fn history(caller: ApiCaller, uri: Uri) -> Result<Response, ApiError> {
    let options = Options::read(&uri, &[], &["host", "last"])?;
    let limit = options.number("last", ENTRIES_AT_MOST)?.or(Some(ENTRIES));
    let query = Query::History {
        host: options.text("host").map(HostName::new),
        since: None,
        limit,
        only_events: false,
    };
    let history: History = serde_json::from_value(document(&caller, query).await?)
        .expect("the service has just written it");
    Ok(json(StatusCode::OK, &HistoryDocument::from(history)))
}

pub(super) async fn week(caller: ApiCaller, uri: Uri) -> Result<Response, ApiError> {
    Options::read(&uri, &[], &[])?;
    Ok(json(StatusCode::OK, &document(&caller, Query::Week { host: None }).await?))
}

async fn document(caller: &ApiCaller, query: Query) -> Result<Value, ApiError> {
    match caller.ask(ClientMessage::Query(query), false).await? {
        ServerMessage::QueryResult(document) => Ok(document),
        other => unreachable!("a query is answered by a document or an error: {other:?}"),
    }
}
