//! The JSON Schemas of the documents that the commands print with `--json`.

use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::Value;
use spot_model::quorum::whatif::StepAnswer;
use spot_planner::status::week::Week;
use spot_planner::status::{Agenda, PlanView, Status, WhyView};
use spot_remote::control::HistoryDocument;

use super::why::GuestReport;
use crate::{advise, check, doctor, quorum};

/// The schema of the document with this name, with all of its parts inline.
pub fn output_schema(document: &str) -> Option<Value> {
    Some(match document {
        "advice" => schema_of::<quorum::advice::AdviceReport>(),
        "advise" => schema_of::<advise::report::Report>(),
        "agenda" => schema_of::<Agenda>(),
        "check" => schema_of::<check::CheckReport>(),
        "doctor" => schema_of::<doctor::DoctorReport>(),
        "history" => schema_of::<HistoryDocument>(),
        "plan" => schema_of::<PlanView>(),
        "quorum" => schema_of::<quorum::QuorumReport>(),
        "status" => schema_of::<Status>(),
        "week" => schema_of::<Week>(),
        "what-if" => schema_of::<Vec<StepAnswer>>(),
        "why" => schema_of::<WhyView>(),
        "why-guest" => schema_of::<GuestReport>(),
        _ => return None,
    })
}

fn schema_of<T: JsonSchema>() -> Value {
    let mut settings = SchemaSettings::draft2020_12().for_serialize();
    settings.inline_subschemas = true;
    settings.into_generator().into_root_schema_for::<T>().to_value()
}
