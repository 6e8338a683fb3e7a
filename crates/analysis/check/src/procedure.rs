//! The order of steps in which a fix can be made on a running cluster.

use hadr_text::{Phrase, StaticPhrase, phrase};
use serde::Serialize;

/// How to change a topology or an address without losing data.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Procedure {
    /// Follows "To", as in `add a ZooKeeper server`.
    pub title: StaticPhrase,
    /// A sentence on what the obvious way would do.
    pub hazard: StaticPhrase,
    /// Commands are in backticks, and their placeholders in capitals.
    pub steps: &'static [StaticPhrase],
    /// The software on which `testbed/procedures` has followed exactly these steps.
    pub tried_on: Option<&'static str>,
}

impl Procedure {
    /// The sentences that precede the steps.
    pub fn introduction(&self) -> Phrase {
        let Procedure { title, hazard, .. } = self;
        let evidence = match self.tried_on {
            Some(software) => phrase!("tried on {software}", "已在 {software} 上试过"),
            None => Phrase::new("not tried on real servers", "未在真实服务器上试过"),
        };
        phrase!(
            "{hazard} To {title} ({evidence}):",
            "{hazard}{title}（{evidence}）：",
            hazard,
            title,
            evidence,
        )
    }

    pub fn numbered_steps(&self) -> impl Iterator<Item = String> {
        (1..).zip(self.steps).map(|(number, step)| format!("{number}. {step}"))
    }
}
