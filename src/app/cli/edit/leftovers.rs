//! Names the work that earlier edits of a file have left. After a dropped connection, nobody has seen
//! where it is kept.

use super::draft::Draft;
use super::target::EditedFile;
use crate::terminal::hints;
use crate::terminal::output::{self, escaped};

/// Older texts than these are not named.
const NAMED_AT_MOST: usize = 3;

pub fn mention(file: &EditedFile) {
    let drafts = Draft::left_for(&file.path);
    let places = drafts.iter().filter_map(|draft| {
        let has_own_text = draft.was_saved() && draft.differs_from(&file.original);
        // A rescue copy is newer than the draft, and the directory has both.
        draft.directory_with_rescue_copy().or(has_own_text.then(|| draft.path()))
    });

    for place in places.take(NAMED_AT_MOST) {
        let place = escaped(&hints::quoted(&place.to_string_lossy()));
        output::remark(&format!(
            "An earlier edit of this file was not saved. Delete its text if you no longer need it: \
             {place}"
        ));
    }
}
