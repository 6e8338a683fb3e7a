//! What a program has said about itself, for error messages and inspections.

use std::collections::VecDeque;

use hadr_pipe::Conversation;
use serde_json::{Value, json};

const RECENT_LINES_MAX: usize = 10;
const WARNINGS_MAX: usize = 16;
const THREAD_LINES_MAX: usize = 100;
const LINE_CHARS_MAX: usize = 500;

#[derive(Clone, Default)]
pub(crate) struct Output {
    /// Whether the program answers the input `inspect`.
    pub(crate) is_inspectable: bool,
    recent: VecDeque<String>,
    pub(crate) warnings: Vec<String>,
}

fn printable(text: &str) -> String {
    text.chars().take(LINE_CHARS_MAX).map(|it| if it.is_control() { ' ' } else { it }).collect()
}

impl Output {
    pub(crate) fn on_log(&mut self, text: &str) {
        if self.recent.len() == RECENT_LINES_MAX {
            self.recent.pop_front();
        }
        self.recent.push_back(printable(text));
    }

    pub(crate) fn on_warning(&mut self, text: &str) {
        if self.warnings.len() < WARNINGS_MAX {
            self.warnings.push(printable(text));
        }
    }

    /// Asks the program where its threads wait.
    pub(crate) fn threads(&self, conversation: &mut Conversation) -> Vec<String> {
        if !self.is_inspectable {
            return Vec::new();
        }
        let effects = conversation.exchange(&json!({ "input": "inspect" }));
        let text = |effect: &Value| effect["log"]["text"].as_str().map(printable);
        effects.iter().filter_map(text).take(THREAD_LINES_MAX).collect()
    }

    /// The end of the log and the threads, as lines to append to a message.
    pub(crate) fn postmortem(&self, conversation: &mut Conversation) -> String {
        let log = Vec::from(self.recent.clone());
        let mut text = String::new();
        for (title, lines) in
            [("the end of its log", log), ("its threads", self.threads(conversation))]
        {
            if !lines.is_empty() {
                text += &format!("\n  {title}:\n    {}", lines.join("\n    "));
            }
        }
        text
    }
}
