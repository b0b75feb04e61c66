//! Ctrl-C during the setup: it ends the program at once, but never within a change that must be
//! whole, and it leaves the terminal usable.
//!
//! A thread of its own waits for the signals, because the main thread may wait for an answer.

use std::io::{IsTerminal, Write};
use std::sync::{Once, OnceLock};

use nix::sys::termios::{self, SetArg};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Mutex, MutexGuard};

/// What shells report for a program that Ctrl-C has ended.
const EXIT_INTERRUPTED: i32 = 130;
/// Clears the line of a question or of the progress, and shows the cursor.
const TIDY_TERMINAL: &[u8] = b"\r\x1b[K\x1b[?25h";

static CHANGE: Mutex<()> = Mutex::const_new(());
static CLEANUP: OnceLock<Box<dyn Fn() + Send + Sync>> = OnceLock::new();

/// From now on SIGINT, SIGTERM and SIGHUP call `cleanup`, and end the program.
pub fn on_interrupt(cleanup: impl Fn() + Send + Sync + 'static) -> anyhow::Result<()> {
    let settings = termios::tcgetattr(std::io::stdin()).ok().map(std::sync::Mutex::new);
    let restore_and_clean_up = move || {
        // A terminal that cannot be restored is gone.
        if let Some(Ok(settings)) = settings.as_ref().map(std::sync::Mutex::lock) {
            let _ = termios::tcsetattr(std::io::stdin(), SetArg::TCSANOW, &settings);
        }
        if std::io::stderr().is_terminal() {
            let _ = std::io::stderr().write_all(TIDY_TERMINAL);
        }
        cleanup();
    };
    anyhow::ensure!(
        CLEANUP.set(Box::new(restore_and_clean_up)).is_ok(),
        "signals are handled already"
    );

    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build()?;
    let (mut interrupt, mut terminate, mut hangup) = {
        let _inside = runtime.enter();
        (
            signal(SignalKind::interrupt())?,
            signal(SignalKind::terminate())?,
            signal(SignalKind::hangup())?,
        )
    };

    std::thread::spawn(move || {
        runtime.block_on(async {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
                _ = hangup.recv() => {}
            }
            let _no_change = CHANGE.lock().await;
            stop_now()
        })
    });
    Ok(())
}

/// Ends the program as Ctrl-C does.
pub fn stop_now() -> ! {
    static STOPPING: Once = Once::new();
    STOPPING.call_once(|| {
        if let Some(cleanup) = CLEANUP.get() {
            cleanup();
        }
    });
    std::process::exit(EXIT_INTERRUPTED)
}

/// Until the returned guard is dropped, Ctrl-C does not end the program, so that a change is never
/// left half done.
pub async fn defer_interrupts() -> MutexGuard<'static, ()> {
    CHANGE.lock().await
}
