//! `accept`: problems that the owner knows of, and wants no notification about.

use std::fmt;

use serde_json::{Value, json};
use spot_messages::BlockCode;
use spot_messages::is_problem_code;
use spot_messages::problems::Subject;
use spot_yaml::reader::{Located, Position, Reader, nearest};
use spot_yaml::yaml::brief;

use super::frame::ParseContext;
use super::keys::{Notation, Section, nested, section};

const CODE_HELP: &str = "write the code of the problem, such as `stays_on`";

section! {
    /// A problem that you accept: spot still lists it, but sends no notification.
    pub struct AcceptedProblem {
        /// The code of the problem, as `spot why` and the web UI show it.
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

    /// Why it can cover no problem in a policy with these `hosts`, and what to write instead.
    pub(super) fn why_useless(&self, hosts: &[&str]) -> Option<(String, String)> {
        let code = &self.code;
        let is_known = |name: &str| hosts.contains(&name) || name.parse::<u32>().is_ok();

        let (why, help) = match (BlockCode::from(code.as_str()).subject(), &self.subject) {
            (Subject::Cluster, Some(_)) => {
                (format!("`{code}` is about no particular host or guest"), "remove `of`".to_owned())
            }
            (Subject::HostOrGuest | Subject::AnyName, None) => (
                format!("`{code}` needs `of`"),
                "add `of` with the host, VMID, door or backup job that the problem names"
                    .to_owned(),
            ),
            (Subject::HostOrGuest, Some(name)) if !is_known(name) => (
                format!("no host is named `{}`", brief(name)),
                match nearest(name, hosts.iter().copied()) {
                    Some(near) => format!("did you mean `{near}`?"),
                    None => format!("write a VMID, or one of these hosts: {}", hosts.join(", ")),
                },
            ),
            (Subject::Cluster | Subject::HostOrGuest | Subject::AnyName | Subject::Varies, _) => {
                return None;
            }
        };

        Some((format!("this silences nothing, because {why}"), help))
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
            let message = format!("spot knows no problem with the code `{}`", brief(code));
            let help = "copy the code from the weekly notification, or from `problems` in `spot \
                        status --json`"
                .to_owned();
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
    ctx: &mut ParseContext,
) -> Vec<(AcceptedProblem, Position)> {
    let items = reader.list(at, "write a list such as `[{ problem: stays_on, of: host2 }]`");
    items
        .iter()
        .flatten()
        .filter_map(|item| Some((nested(reader, item, ctx)?, item.place())))
        .collect()
}
