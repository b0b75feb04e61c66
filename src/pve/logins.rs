//! The number of users who are logged in to a host, from the first line of `top` in its report.

/// `None` if the report has no such line.
pub(crate) fn count(report: &str) -> Option<u32> {
    // The description of a guest, which comes later, may imitate any line but a section's title.
    let (_, load) = report.split_once("==== overall system load info ====\n")?;
    let summary = load
        .lines()
        .take_while(|line| !line.starts_with("==== "))
        .find(|line| line.starts_with("top - "))?;

    summary.split(',').find_map(|part| match part.trim().split_once(' ')? {
        (users, "user" | "users") => users.parse().ok(),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_is_read_whatever_the_uptime_looks_like() {
        for (summary, expected) in [
            ("top - 13:32:06 up 16 min,  0 user,  load average: 0.33, 1.06, 1.00", Some(0)),
            ("top - 09:01:44 up 3 days,  2:10,  1 user,  load average: 0.10, 0.08, 0.02", Some(1)),
            ("top - 09:01:44 up  2:10, 12 users,  load average: 0.10, 0.08, 0.02", Some(12)),
            ("top - 09:01:44 up  2:10,  ? users,  load average: 0.10, 0.08, 0.02", None),
            ("ERROR: command 'top' failed: got timeout", None),
        ] {
            let report = format!(
                "==== overall system load info ====\n\n# top -b\n{summary}\n\n\
                 ==== info about virtual guests ====\ntop - up,  7 users,  load\n"
            );
            assert_eq!(count(&report), expected, "{summary}");
        }
    }
}
