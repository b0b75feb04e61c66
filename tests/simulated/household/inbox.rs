//! Writes every notification of a home to a file, so that a person can read them as its owner
//! would. Nothing is kept in memory, which a long play measures.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::time::Duration;

use jiff::tz::TimeZone;
use spot_planner::status::{Problem, ProblemKey, Status};
use spot_service::outbox::{NoticeContent, Outbox};

use crate::home::Home;

pub struct Inbox {
    file: File,
    /// A channel of its own for the remarks, to which the owner does not react.
    remarks: Outbox,
}

impl Inbox {
    pub fn create(path: &Path, home: &Home) -> Inbox {
        let folder = path.parent().expect("the file is in a folder");
        let mut file = fs::create_dir_all(folder)
            .and_then(|()| File::create(path))
            .expect("the target folder can be written");
        writeln!(file, "# {:?}: {}", home.shape, home.story)
            .and_then(|()| writeln!(file, "# day\ttime\tlevel\tkind\tcode\tsentence\tremedy"))
            .expect("the file can be written");
        Inbox { file, remarks: Outbox::for_remarks(TimeZone::UTC) }
    }

    pub fn restart(&mut self) {
        self.remarks.restart();
    }

    /// Writes the `warnings` of a turn and its remarks, one line for each of their subjects.
    pub fn receive(&mut self, warnings: &[NoticeContent], status: &Status, at: Duration) {
        let remarks = self.remarks.contents(status);
        let day = at.as_secs() / 86_400;
        for line in warnings.iter().chain(&remarks).flat_map(lines) {
            writeln!(self.file, "{day}\t{:.0}\t{line}", status.at)
                .expect("the file can be written");
        }
    }
}

fn lines(notice: &NoticeContent) -> Vec<String> {
    let line = |level: &str, Problem { kind, code, sentence, remedy, .. }: &Problem| {
        format!("{level}\t{kind:?}\t{code}\t{sentence}\t{remedy}")
    };
    let over = |(key, (sentence, _)): (&ProblemKey, &(String, String))| {
        format!("over ({})\t\t{}\t{sentence}\t", notice.severity.word(), key.code.as_str())
    };

    let new = notice.alerts.iter().map(|alert| line(alert.severity.word(), alert));
    let reminded = notice.reminded.iter().map(|alert| line("reminder", alert));
    new.chain(reminded).chain(notice.ended.iter().zip(&notice.sentences).map(over)).collect()
}
