//! Messages as the pages show them: with a capital and a full stop.
//!
//! The service words its messages in lower case, so that they can be joined. Many begin with the
//! name of a host, a guest, a person, a signal or a program, whose case must stay. Not all of those
//! names are known here, so only the ordinary words listed below get a capital.

/// The words with which messages begin.
const OPENING_WORDS: &str = "a accept accepted add after all allow always an another any as ask \
    asked at backup backups because before blocked booked booking both bring by cancel cancelled \
    cannot card change check choose compare connect contacting copy correct could crash create \
    current cut delete disable do done door doors drain dry during edit either eject enable end \
    energy estimated every expected failed find first fix for free freeze from give guest guests \
    hibernate hook host hosts if in install it its keep kept known last leave left let local \
    look lower machine magic make manual may migrate migration migrations more move moves name \
    needs new next no nodes none not nothing notifications on once one only open operation or \
    other otherwise partition pin pinned policies policy power press prices put quiet quorum \
    raise read reading refused reload remove removed rename repair repeat replace requested \
    requests restart restrict resume resumed rules run runs savings say schedule see send set \
    shorten shut shutting signal signals since smart some somebody spare start started starting \
    still stop stopped storage storages switch take test that the there these they this to too \
    try turn turning two undo undrain unexpected unfreeze unknown unlock until update upkeep \
    upload use uses votes wait waiting wake wakes waking was what when where whether which while \
    who window windows with without would write you your";

/// `text` with a capital, unless it begins with a name.
pub(super) fn capitalised(text: &str, is_name: impl Fn(&str) -> bool) -> String {
    let first = text.split(' ').next().unwrap_or_default().trim_end_matches([',', ':', ';']);
    let is_ordinary = OPENING_WORDS.split(' ').any(|word| word == first) && !is_name(first);
    if is_ordinary { with_capital(text) } else { text.to_owned() }
}

/// For a text that is known to begin with an ordinary word.
pub(super) fn with_capital(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// The full stop that `text` lacks.
pub(super) fn full_stop(text: &str) -> &'static str {
    if text.is_empty() || text.ends_with(['.', '?', '!', '…']) { "" } else { "." }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ordinary_words_get_a_capital_and_names_keep_their_case() {
        for (text, shown) in [
            ("it is always on", "It is always on."),
            ("wait, or turn on rig", "Wait, or turn on rig."),
            ("blocked: a backup runs", "Blocked: a backup runs."),
            ("rig is off", "rig is off."),
            ("anna switched it off", "anna switched it off."),
            ("backup is lost", "backup is lost."),
            ("spot doctor shows why", "spot doctor shows why."),
            ("`qm list` must answer", "`qm list` must answer."),
            ("Try again.", "Try again."),
            ("", ""),
        ] {
            assert_eq!(capitalised(text, |word| word == "backup") + full_stop(text), shown);
        }
    }
}
