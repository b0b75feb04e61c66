//! A fault in a file, with its place.

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Error,
    Warning,
}

/// What a fault is about, for callers that know a better help for some keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultKind {
    /// An unknown key that resembles no known one.
    UnknownKey,
    /// An unknown key for which the help suggests a similar one.
    MisspeltKey,
    DuplicateKey,
    Other,
}

/// One fault in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    pub severity: Severity,
    pub kind: FaultKind,
    pub file: String,
    /// Counted from 1, in characters.
    pub line: usize,
    pub column: usize,
    /// `policies[0].run[0].from`
    pub path: String,
    pub message: String,
    pub help: String,
    /// Byte range of the faulty text in its file, for the carets.
    pub span: std::ops::Range<usize>,
}

impl Diagnostic {
    /// The fault as one sentence: `line 3: hosts.host1.tier: …`.
    pub fn in_line(&self) -> String {
        let Diagnostic { line, path, message, help, .. } = self;
        let path = if path.is_empty() { String::new() } else { format!("{path}: ") };
        let help = if help.is_empty() { String::new() } else { format!("; {help}") };
        format!("line {line}: {path}{message}{help}")
    }

    /// A fault of a whole file or folder, such as one that cannot be read.
    pub fn of_file(file: &str, message: impl Into<String>, help: impl Into<String>) -> Diagnostic {
        Diagnostic {
            severity: Severity::Error,
            kind: FaultKind::Other,
            file: file.to_owned(),
            line: 1,
            column: 1,
            path: String::new(),
            message: message.into(),
            help: help.into(),
            span: 0..0,
        }
    }
}

/// A place in a file, for faults that are found only by comparison with the system or the cluster:
/// a time zone with other rules, a host that does not exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceMark {
    pub file: String,
    pub line: usize,
    pub column: usize,
    pub path: String,
    pub span: std::ops::Range<usize>,
}

impl SourceMark {
    pub fn fault(
        &self,
        severity: Severity,
        message: impl Into<String>,
        help: impl Into<String>,
    ) -> Diagnostic {
        let SourceMark { file, line, column, path, span } = self.clone();
        let message = message.into();
        let help = help.into();
        Diagnostic {
            severity,
            kind: FaultKind::Other,
            file,
            line,
            column,
            path,
            message,
            help,
            span,
        }
    }

    pub fn error(&self, message: impl Into<String>, help: impl Into<String>) -> Diagnostic {
        self.fault(Severity::Error, message, help)
    }

    pub fn warning(&self, message: impl Into<String>, help: impl Into<String>) -> Diagnostic {
        self.fault(Severity::Warning, message, help)
    }
}
