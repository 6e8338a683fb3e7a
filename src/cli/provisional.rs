//! Shows the provisional answer of `plan` or `assess`, and delivers it on Ctrl-C.
//!
//! Each answer is rendered when it arrives, so Ctrl-C does not have to wait for a run to end. The
//! runs in progress are abandoned, and the finished ones are already in the cache.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hadr_report::ci::TestResult;
use hadr_scenario::syntax::plain_text::printable;
use hadr_text::paragraph;
use indicatif::{ProgressBar, ProgressDrawTarget};

use super::campaign::on_interrupt;
use super::ci::CiArgs;
use super::common::{print, print_stderr};
use super::outputs::Outputs;
use super::{Failure, Outcome};

/// Everything that a command prints and writes for one result.
pub(super) struct Answer {
    pub(super) outputs: Outputs,
    /// Each path within the output folder, and its content.
    pub(super) files: Vec<(String, String)>,
    pub(super) ci: CiArgs,
    pub(super) results: Vec<TestResult>,
    pub(super) sarif: serde_json::Value,
    pub(super) stdout: Option<String>,
    /// Whether the failed results are listed on standard error.
    pub(super) is_quiet: bool,
}

impl Answer {
    pub(super) fn deliver(&self) -> Outcome {
        self.outputs.write_result(&self.files)?;
        self.ci.report_with_sarif(&self.results, &self.sarif)?;
        self.stdout.iter().for_each(|text| print(text));
        if self.is_quiet {
            let failed = self.results.iter().filter(|result| result.property.is_some());
            failed.for_each(|result| print_stderr(&result.claim));
        }
        Ok(())
    }
}

enum State {
    NoAnswer,
    Answered(Box<Answer>),
    /// The command is delivering its own result or error, which Ctrl-C must not replace.
    Finished,
}

/// The latest provisional answer of a running command.
#[derive(Clone)]
pub(super) struct Provisional {
    bar: ProgressBar,
    state: Arc<Mutex<State>>,
}

impl Provisional {
    /// From now until [`Self::finish`], Ctrl-C delivers the latest answer and exits.
    pub(super) fn start(bar: ProgressBar) -> Provisional {
        let provisional = Provisional { bar, state: Arc::new(Mutex::new(State::NoAnswer)) };
        let shared = provisional.clone();
        on_interrupt(move || {
            // A full pipe blocks the delivery, and a second Ctrl-C must still be handled.
            let own = shared.clone();
            if std::thread::Builder::new().spawn(move || own.deliver_and_exit()).is_err() {
                shared.deliver_and_exit();
            }
        });
        provisional
    }

    /// Keeps `answer`, and shows `headline` above the progress bar if that is visible.
    pub(super) fn update(&self, headline: &str, answer: Answer) {
        *self.state() = State::Answered(Box::new(answer));
        let headline = paragraph("", &printable(headline));
        // The terminal's echo of Ctrl-C moves the cursor down, so the first line is never cleared.
        let hint = "The answer so far, which Ctrl-C prints and writes:";
        self.bar.set_prefix(format!("{hint}\n{}\n", headline.trim_end()));
        // The bar limits its rate, and its next step may be seconds away.
        self.bar.force_draw();
    }

    /// Forgets an answer that has turned out to be wrong.
    pub(super) fn withdraw(&self) {
        *self.state() = State::NoAnswer;
        self.bar.set_prefix("");
    }

    /// Clears the terminal for the final result. It never returns if Ctrl-C came first.
    pub(super) fn finish(self) {
        *self.state() = State::Finished;
        self.bar.finish_and_clear();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn deliver_and_exit(&self) {
        // The lock is held until the exit, so that the command cannot deliver a second result.
        let state = self.state();
        let answer = match &*state {
            State::Finished => return,
            State::NoAnswer => None,
            State::Answered(answer) => Some(answer),
        };
        self.bar.finish_and_clear();
        // The worker threads are still running, and would draw the bar again.
        self.bar.set_draw_target(ProgressDrawTarget::hidden());

        let (status, message) = match answer.map(|answer| answer.deliver()) {
            None => (3, "interrupted: there is no answer yet, so nothing was written".to_owned()),
            Some(Ok(())) => (3, "interrupted: this answer is provisional".to_owned()),
            Some(Err(Failure::BadInput(message))) => (2, format!("error: {message}")),
            Some(Err(Failure::Bug(_) | Failure::Status(_))) => {
                (101, "error: the provisional answer could not be written".to_owned())
            }
        };
        print_stderr(&message);
        std::process::exit(status);
    }
}
