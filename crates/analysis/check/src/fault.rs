//! Builds the faults that hadr adds to a design.

use std::fmt;

use toml_edit::{Array, InlineTable, Value};

/// One entry of a scenario's `fault` list.
#[derive(Clone, Debug)]
pub struct Fault(InlineTable);

impl Fault {
    pub fn new(kind: &str) -> Fault {
        Fault(InlineTable::new()).with("kind", kind)
    }

    pub fn on(kind: &str, target: &str) -> Fault {
        Fault::new(kind).with("target", target)
    }

    /// Sets any other field.
    pub fn with(mut self, field: &str, value: impl Into<Value>) -> Fault {
        self.0.insert(field, value.into());
        self
    }

    pub fn with_list(self, field: &str, items: &[&str]) -> Fault {
        self.with(field, Array::from_iter(items.iter().copied()))
    }

    /// Makes an event of the run the value of `field`, which is `on` or `until`. `kind` is the key
    /// that names the event.
    pub fn with_trigger(self, field: &str, kind: &str, name: &str) -> Fault {
        self.with(field, InlineTable::from_iter([(kind, name)]))
    }

    /// Makes it an `admin` fault's command.
    pub fn running(self, command: &str, arguments: &[&str]) -> Fault {
        self.with("command", command).with_list("arguments", arguments)
    }

    /// `duration` may be `never`.
    pub fn timed(self, at: &str, duration: &str) -> Fault {
        let end = if duration == "never" { "until" } else { "for" };
        self.with("at", at).with(end, duration)
    }

    /// The value of a scenario's `fault` list.
    pub fn list<'a>(faults: impl IntoIterator<Item = &'a Fault>) -> Array {
        faults.into_iter().map(|fault| fault.0.clone()).collect()
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl PartialEq for Fault {
    fn eq(&self, other: &Fault) -> bool {
        self.to_string() == other.to_string()
    }
}

impl Eq for Fault {}

/// A fault that needs no other fields. `duration` may be `never`.
pub fn fault(kind: &str, target: &str, at: &str, duration: &str) -> Fault {
    Fault::on(kind, target).timed(at, duration)
}
