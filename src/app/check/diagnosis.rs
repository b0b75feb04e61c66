//! The wording of a finding, which `spot check` and `spot doctor` share.

/// What is wrong, and what the owner can do about it.
#[derive(Clone, Debug)]
pub struct Diagnosis {
    pub sentence: String,
    /// Empty if there is nothing to do.
    pub remedy: String,
}

/// The message tables and the warnings of `spot.yaml` give a sentence and its remedy as a pair.
impl From<(String, String)> for Diagnosis {
    fn from((sentence, remedy): (String, String)) -> Diagnosis {
        Diagnosis { sentence, remedy }
    }
}
