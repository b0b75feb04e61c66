//! `accept`: problems that the owner knows of, and wants no notification about.

use std::fmt;

use serde_json::{Value, json};
use spot_messages::{advice, is_problem_code};
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::brief;

use super::frame::ParseContext;
use super::keys::{Notation, Section, nested, section};

const CODE_HELP: &str = "write the code of the problem, such as `stays_on`";

section! {
    /// A problem that you accept: spot still lists it, but sends no notification.
    pub struct AcceptedProblem {
        /// The code of the problem, as the weekly notification names it.
        "problem" code: String = CODE, String::new(), needs CODE_HELP;
        /// The host, VMID, door or backup job that the problem is about. Leave it out if the
        /// problem names none.
        "of" subject: Option<String> = SUBJECT, None;
    }
}

impl AcceptedProblem {
    /// Whether it means the problem with this code and these subjects.
    pub fn covers(&self, code: &str, mut subjects: impl Iterator<Item = String>) -> bool {
        self.code == code
            && match &self.subject {
                Some(accepted) => subjects.any(|subject| subject == *accepted),
                None => subjects.next().is_none(),
            }
    }
}

/// As it is written in a policy.
impl fmt::Display for AcceptedProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.subject {
            Some(subject) => write!(f, "{{ problem: {}, of: {subject} }}", self.code),
            None => write!(f, "{{ problem: {} }}", self.code),
        }
    }
}

const CODE: Notation<String> = Notation {
    schema: || json!({"type": "string"}),
    read: |reader, at, _| {
        let code = reader.word(at, CODE_HELP)?;
        if !is_problem_code(code) {
            let (message, help) = advice!(POLICIES, "accept/unknown", code = brief(code));
            reader.warning(&at.place(), message, help);
        }
        Some(code.to_owned())
    },
};

const SUBJECT: Notation<String> = Notation {
    schema: || json!({"type": ["string", "integer"]}),
    read: |reader, at, _| {
        reader.word(at, "write one host, VMID, door or backup job").map(str::to_owned)
    },
};

pub(super) fn schema() -> Value {
    json!({"type": "array", "items": AcceptedProblem::schema()})
}

pub(super) fn read(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    frame: &mut ParseContext,
) -> Vec<AcceptedProblem> {
    let items = reader.list(at, "write a list such as `[{ problem: stays_on, of: host2 }]`");
    items.iter().flatten().filter_map(|item| nested(reader, item, frame)).collect()
}
