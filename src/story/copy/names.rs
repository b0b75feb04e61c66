//! The texts that a copy may contain: names, which the caller can replace, and a few plain forms.

/// Longer texts are neither keywords nor versions.
const LONGEST_WORD: usize = 32;
const LONGEST_VERSION: usize = 12;

/// PVE's first bridge. Every simulated host has it, and every simulated guest a card on it.
const DEFAULT_BRIDGE: &str = "vmbr0";

/// What a name refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NameKind {
    Host,
    Node,
    Guest,
    Tag,
    Pool,
    Storage,
    Rule,
    Signal,
    /// A word with which a condition compares a signal.
    SignalValue,
    Group,
    Backup,
    Way,
    Door,
    Mac,
    /// A PCI device, by its address or its mapping.
    Card,
    Processor,
    Bridge,
}

/// Gives the name under which something appears in the copy.
pub type Names<'a> = dyn FnMut(NameKind, &str) -> String + 'a;

/// The names in the copy of these bridges, without the usual one.
pub fn further_bridges<'a>(
    bridges: impl IntoIterator<Item = &'a String>,
    names: &mut Names<'_>,
) -> Vec<String> {
    bridges
        .into_iter()
        .filter(|bridge| *bridge != DEFAULT_BRIDGE)
        .map(|bridge| names(NameKind::Bridge, bridge))
        .collect()
}

/// Whether `text` is a keyword of `spot` or PVE: lower case, short.
pub fn is_word(text: &str) -> bool {
    let letters = |b: u8| b.is_ascii_lowercase() || b == b'_' || b == b'-';
    !text.is_empty() && text.len() <= LONGEST_WORD && text.bytes().all(letters)
}

/// `9.2.11`, `8.4.1~1`
pub fn is_version(text: &str) -> bool {
    let is_allowed = |b: u8| b.is_ascii_digit() || b".~-".contains(&b);
    !text.is_empty() && text.len() <= LONGEST_VERSION && text.bytes().all(is_allowed)
}

/// Whether `text` is the name of a processor's flag or of a CPU type: `sse4_2`, `x86-64-v2-AES`.
pub fn is_technical(text: &str) -> bool {
    let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'_' || b == b'-';
    !text.is_empty() && text.len() <= LONGEST_WORD && text.bytes().all(is_allowed)
}
