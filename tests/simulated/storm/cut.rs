//! Shortens a failing script to a minimal part that still fails in the same way.
//!
//! Delta debugging (Zeller, Hildebrandt 2002): removes ever smaller parts while the rest still
//! fails, until no single row can be removed.

/// A script of forty rows needs about a hundred runs; this is the limit.
const PLAYS_AT_MOST: usize = 300;

/// A minimal part of `rows`, in order, for which `fails` still returns true.
pub fn shortest<Row: Clone>(rows: &[Row], mut fails: impl FnMut(&[Row]) -> bool) -> Vec<Row> {
    let mut kept = rows.to_vec();
    let mut piece = kept.len().div_ceil(2).max(1);
    let mut plays = 0;

    loop {
        let mut spared = false;
        let mut from = 0;
        while from < kept.len() && plays < PLAYS_AT_MOST {
            let to = (from + piece).min(kept.len());
            let rest: Vec<Row> = kept[..from].iter().chain(&kept[to..]).cloned().collect();
            plays += 1;
            if fails(&rest) {
                kept = rest;
                spared = true;
            } else {
                from = to;
            }
        }

        if piece == 1 && !spared || plays >= PLAYS_AT_MOST {
            return kept;
        }
        piece = piece.div_ceil(2).max(1);
    }
}
