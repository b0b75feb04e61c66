//! A line on standard error that shows that work goes on, by `indicatif`. It disappears when it is
//! dropped. Without a terminal its first text is printed once.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};

use super::terminal;
use crate::terminal::output;

const REDRAW_EVERY: Duration = Duration::from_millis(200);

pub struct Progress(ProgressBar);

impl Progress {
    /// Work of unknown length; the time since its start is shown.
    pub fn start(text: &str) -> Progress {
        Progress::draw(ProgressBar::new_spinner(), "{spinner} {elapsed:>3}  {wide_msg}", text)
    }

    /// Work of so many steps.
    pub fn of_steps(text: &str, steps: u64) -> Progress {
        Progress::draw(ProgressBar::new(steps), "{spinner} {pos}/{len}  {wide_msg}", text)
    }

    fn draw(bar: ProgressBar, template: &str, text: &str) -> Progress {
        if !terminal::can_redraw() {
            output::remark(text);
            return Progress(ProgressBar::hidden());
        }

        let style = ProgressStyle::with_template(template).expect("the templates are constants");
        bar.set_style(style.tick_chars("|/-\\ "));
        bar.set_message(output::escaped(text));
        bar.enable_steady_tick(REDRAW_EVERY);
        Progress(bar)
    }

    /// One more step is done.
    pub fn advance(&self) {
        self.0.inc(1);
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.0.finish_and_clear();
    }
}
