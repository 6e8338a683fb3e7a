//! Kills the programs that are still running when this process ends, however it ends.
//!
//! Each program has its own process group, so no signal from the terminal reaches it, and a program
//! that hangs never sees the end of its input. A signal handler would not do: `SIGKILL` has none,
//! and a library must not install one. A small shell process therefore keeps the list of groups,
//! and kills them when the operating system closes the pipe to it.

use std::io::Write;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Uses only the commands that are built into a POSIX shell.
const SCRIPT: &str = r#"
groups=' '
while read -r change id; do
    case "$change$groups" in
        started*) groups="$groups$id " ;;
        ended*" $id "*) groups="${groups%% $id *} ${groups#* $id }" ;;
    esac
done
for id in $groups; do kill -s KILL -- "-$id"; done
"#;

static WATCHDOG: Mutex<Option<Child>> = Mutex::new(None);

fn lock() -> MutexGuard<'static, Option<Child>> {
    WATCHDOG.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns `None` on a system without a shell, where programs run unwatched.
fn start() -> Option<Child> {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", SCRIPT, "hadr-watchdog"]).env_clear();
    // In its own group, it survives the Ctrl-C that ends this process.
    shell.process_group(0);
    shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().ok()
}

fn tell(watchdog: Option<&mut Child>, line: &str) {
    if let Some(input) = watchdog.and_then(|watchdog| watchdog.stdin.as_mut()) {
        // Runs do not depend on the watchdog, so they continue if someone has killed it.
        let _was_killed = input.write_all(line.as_bytes());
    }
}

/// Starts the watchdog unless it runs. This comes before the start of a program, which would
/// otherwise run unwatched for as long as the shell takes to start.
pub(crate) fn prepare() {
    let mut watchdog = lock();
    if watchdog.is_none() {
        *watchdog = start();
    }
}

/// Has the process group killed when this process ends.
pub(crate) fn watch(group: u32) {
    tell(lock().as_mut(), &format!("started {group}\n"));
}

/// Withdraws a group that has been killed, since another process may get its ID.
pub(crate) fn forget(group: u32) {
    tell(lock().as_mut(), &format!("ended {group}\n"));
}

/// Kills the watched groups now, and waits for the watchdog to exit.
pub(crate) fn finish() {
    let running = lock().take();
    // `wait` first closes the watchdog's input.
    let _status = running.map(|mut watchdog| watchdog.wait());
}
