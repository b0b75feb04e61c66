//! `spot status --watch`: shows the status again whenever it changes.
//!
//! On a terminal it uses the alternate screen, which is restored however the program ends. Each
//! status overwrites the last one without clearing the screen, to avoid flicker, and lines that do
//! not fit are counted. `q` ends it. Elsewhere the statuses are printed as plain text, each only if
//! it contains news.

use std::io::{IsTerminal, Read};
use std::sync::Arc;

use nix::sys::termios::{LocalFlags, SetArg, Termios, tcgetattr, tcsetattr};
use spot_planner::status::Status;
use spot_remote::control::FeedEvent;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;

use super::show::Detail;
use super::{StatusArgs, narrow, show};
use crate::client;
use crate::client::target::Target;
use crate::terminal::Exit;
use crate::terminal::output::{self, Console};

/// Switches to the alternate screen without a cursor; and back.
const ENTER_ALTERNATE_SCREEN: &[u8] = b"\x1b[?1049h\x1b[?25l\x1b[2J";
const LEAVE_ALTERNATE_SCREEN: &[u8] = b"\x1b[?25h\x1b[?1049l";
/// Used if the terminal does not report its height.
const DEFAULT_HEIGHT: usize = 24;

/// The alternate screen of the terminal, until this is dropped.
struct Screen {
    /// The terminal's previous input settings.
    saved_settings: Option<Termios>,
}

impl Screen {
    fn open() -> anyhow::Result<Screen> {
        let stdin = std::io::stdin();
        let saved_settings = if stdin.is_terminal() { tcgetattr(&stdin).ok() } else { None };
        if let Some(saved_settings) = &saved_settings {
            // Reads each key at once, without echo. Ctrl-C keeps its function.
            let mut key_by_key = saved_settings.clone();
            key_by_key.local_flags.remove(LocalFlags::ICANON | LocalFlags::ECHO);
            tcsetattr(&stdin, SetArg::TCSANOW, &key_by_key)?;
        }

        let screen = Screen { saved_settings };
        output::raw(ENTER_ALTERNATE_SCREEN)?;
        Ok(screen)
    }

    /// Notified when `q` is pressed.
    fn quit_key(&self) -> Arc<Notify> {
        let quit_key = Arc::new(Notify::new());
        let pressed = quit_key.clone();
        if self.saved_settings.is_some() {
            // The thread waits for keys as long as the program runs.
            std::thread::spawn(move || {
                let mut keys = std::io::stdin().lock().bytes();
                if keys.any(|key| matches!(key, Ok(b'q' | b'Q'))) {
                    pressed.notify_one();
                }
            });
        }
        quit_key
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        // If the terminal is gone there is nothing to restore.
        let _ = output::raw(LEAVE_ALTERNATE_SCREEN);
        if let Some(settings) = &self.saved_settings {
            let _ = tcsetattr(std::io::stdin(), SetArg::TCSANOW, settings);
        }
    }
}

pub async fn watch(target: Target<'_>, args: &StatusArgs) -> anyhow::Result<Exit> {
    let host = args.host.as_ref();
    let format = args.output;
    let detail = args.detail();

    let Some(client) = client::connect_service(target).await? else {
        if let Some((sentence, remedy)) = client::unresponsive_service(target) {
            anyhow::bail!("{sentence}; {remedy}");
        }
        anyhow::bail!(
            "no service runs, so there is nothing to watch; start it: systemctl start spot"
        );
    };

    let mut feed = client.follow().await.map_err(client::with_remedy)?;
    let mut resized = signal(SignalKind::window_change())?;
    let mut stop = std::pin::pin!(spot_service::terminated());

    let screen = if output::terminal() && !format.json { Some(Screen::open()?) } else { None };
    let quit_key = screen.as_ref().map(Screen::quit_key).unwrap_or_default();
    let mut shown: Option<Box<Status>> = None;
    let mut last_printed = None;

    loop {
        let event = tokio::select! {
            event = feed.next() => event.map_err(client::with_remedy)?,
            _ = resized.recv() => {
                if let (Some(status), Some(_)) = (&shown, &screen) {
                    draw(status, detail)?;
                }
                continue;
            }
            _ = &mut stop => return Ok(Exit::Success),
            () = quit_key.notified() => return Ok(Exit::Success),
        };
        match event {
            None => anyhow::bail!("the service has ended"),
            Some(FeedEvent::Entry(_)) => continue,
            Some(FeedEvent::Status(status)) => {
                let status = if format.json { *status } else { completed(target, *status).await };
                let status = Box::new(narrow::to_host(status, host)?);
                if format.json {
                    output::json_line(&status)?;
                } else if screen.is_some() {
                    draw(&status, detail)?;
                } else {
                    print_if_changed(&status, detail, &mut last_printed)?;
                }
                shown = Some(status);
            }
        }
    }
}

/// The status as `spot status` shows it. That of the feed has no forecast and no stopped guests.
async fn completed(target: Target<'_>, from_feed: Status) -> Status {
    // If the service has just ended, the feed reports that next.
    client::status_with_all_guests(target).await.unwrap_or(from_feed)
}

fn draw(status: &Status, detail: Detail) -> anyhow::Result<()> {
    let console = Console::stdout(status.at).with_guest_names(status.guest_names());
    let height = output::height().unwrap_or(DEFAULT_HEIGHT);
    Ok(output::raw(frame(&show::status(&console, status, detail), height).as_bytes())?)
}

/// `text` with the escape codes that overwrite the screen from its top and clear the remainder.
/// Lines beyond `height` are replaced by their count.
fn frame(text: &str, height: usize) -> String {
    let lines: Vec<&str> = text.trim_end().lines().collect();
    let room = height.max(2);
    let mut out = String::from("\x1b[H");
    let fits = lines.len() <= room;
    let shown = if fits { lines.len() } else { room - 1 };

    for (number, line) in lines[..shown].iter().enumerate() {
        if number > 0 {
            out.push('\n');
        }
        out += line;
        out += "\x1b[K";
    }
    if !fits {
        out += &format!("\n… {} more lines\x1b[K", lines.len() - shown);
    }

    out + "\x1b[J"
}

/// Prints the status if it differs from the last one. Both are compared with a fixed time of
/// observation, so that a new time alone does not count.
fn print_if_changed(
    status: &Status,
    detail: Detail,
    last_printed: &mut Option<String>,
) -> anyhow::Result<()> {
    let console = Console::stdout(status.at).with_guest_names(status.guest_names());
    let timeless = show::status_observed_at(&console, status, detail, jiff::Timestamp::UNIX_EPOCH);
    if last_printed.as_ref() != Some(&timeless) {
        let between = if last_printed.is_none() { "" } else { "\n" };
        output::raw(format!("{between}{}", show::status(&console, status, detail)).as_bytes())?;
    }
    *last_printed = Some(timeless);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_status_is_overwritten_and_dropped_messages_are_counted() {
        assert_eq!(frame("a\nb\n", 3), "\x1b[Ha\x1b[K\nb\x1b[K\x1b[J");
        assert_eq!(frame("a\nb\nc\n", 3), "\x1b[Ha\x1b[K\nb\x1b[K\nc\x1b[K\x1b[J");
        let cut = "\x1b[Ha\x1b[K\nb\x1b[K\n… 2 more lines\x1b[K\x1b[J";
        assert_eq!(frame("a\nb\nc\nd\n", 3), cut);
    }
}
