//! Why a wanted action is blocked, and the remedy. Each submodule has the rows of one subject.

mod backups;
mod ceph;
mod doors;
mod guests;
mod hosts;
mod obstacles;
mod power_offs;
mod quorum;
mod service;
mod signals;
mod storage;
mod upkeep;
mod wakes;

use super::Row;

const SUBJECTS: &[&[Row]] = &[
    backups::ROWS,
    ceph::ROWS,
    doors::ROWS,
    guests::ROWS,
    hosts::ROWS,
    obstacles::ROWS,
    power_offs::ROWS,
    quorum::ROWS,
    service::ROWS,
    signals::ROWS,
    storage::ROWS,
    upkeep::ROWS,
    wakes::ROWS,
];

/// The rows of all subjects. They are joined at compile time, when the macros look them up.
pub const ROWS: &[Row] = &all_rows();

const fn all_rows() -> [Row; rows_before(SUBJECTS.len())] {
    let mut all = [("", "", ""); _];
    let mut subject = 0;
    while subject < SUBJECTS.len() {
        let (_, rest) = all.split_at_mut(rows_before(subject));
        let (target, _) = rest.split_at_mut(SUBJECTS[subject].len());
        target.copy_from_slice(SUBJECTS[subject]);
        subject += 1;
    }
    all
}

/// The number of rows in the subjects before this one.
const fn rows_before(subject: usize) -> usize {
    if subject == 0 { 0 } else { rows_before(subject - 1) + SUBJECTS[subject - 1].len() }
}
