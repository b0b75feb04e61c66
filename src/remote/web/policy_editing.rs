//! How the owner changes the policy. The web UI never edits it, and only says where that is done.

use maud::{Markup, html};
use spot_planner::status::escaped;

use super::page::PageContext;

/// Where the policy comes from, which decides how it is changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PolicyEditing {
    /// A directory on the machine of the service. `command` is `spot edit` as it works there.
    Directory { command: String },
    /// A branch, with the `path` of the policy in it. Only logged-in users are told these.
    Git { repository: String, branch: String, path: String },
    /// The directory of a demo. `command` names it, because a plain `spot edit` would change a real
    /// installation.
    Demo { command: String },
}

impl Default for PolicyEditing {
    fn default() -> PolicyEditing {
        PolicyEditing::Directory { command: "spot edit".to_owned() }
    }
}

impl PolicyEditing {
    /// Replaces a plain `spot edit` in a sentence of the service by the command that works here.
    pub(super) fn adapt_command(&self, sentence: &str) -> String {
        match self {
            PolicyEditing::Directory { command } | PolicyEditing::Demo { command } => {
                sentence.replace("`spot edit`", &format!("`{}`", escaped(command)))
            }
            // There, the plain command names the repository and the steps.
            PolicyEditing::Git { .. } => sentence.to_owned(),
        }
    }
}

/// The paragraph that says how `what`, such as `these hours`, is changed.
pub(super) fn how_to_change(ctx: &PageContext<'_>, what: &str) -> Markup {
    let editing = ctx.web.state.policy_editing.get().cloned().unwrap_or_default();
    html! {
        p.small.editing {
            "To change " (what) ", "
            @match &editing {
                PolicyEditing::Directory { command } => {
                    "run " code { (escaped(command)) } " on the machine on which spot runs."
                }
                PolicyEditing::Git { repository, branch, path } => {
                    @if ctx.session.is_some() {
                        "run " code { "spot edit " (escaped(path)) } " in a clone of "
                        code { (escaped(repository)) } ", then commit and push to the branch "
                        code { (escaped(branch)) } "."
                    } @else {
                        "run " code { "spot edit DIR" }
                        " in a clone of the policy's git repository, then commit and push."
                        @if ctx.offers_actions() {
                            " " a href="/login" { "Log in" } " to see the repository."
                        }
                    }
                }
                PolicyEditing::Demo { command } => {
                    "run " code { (escaped(command)) } " in another terminal."
                }
            }
        }
    }
}
