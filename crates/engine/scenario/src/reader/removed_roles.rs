//! Reports a role that `topology.remove` deletes although the scenario still needs it.

use hadr_faults::{Fault, Group};

use super::fields::Fields;
use super::read::Document;
use super::request::Request;
use crate::model::Scenario;
use crate::syntax::diagnostic::{Diagnostic, SpannedError};
use crate::syntax::removal::Removal;
use crate::syntax::tree::Node;
use crate::vocabulary::Vocabulary;

/// Rejects the uses of a removed role that are allowed for a role that was never there.
pub(super) fn check_unused(
    removal: &Removal,
    root: &Node,
    scenario: &Scenario,
    vocabulary: &Vocabulary,
) -> Result<(), SpannedError> {
    let (role, root) = (removal.role.as_str(), Fields(root));
    let processes = &scenario.topology.processes;
    if processes.iter().any(|process| process.role == role) {
        return Ok(());
    }

    let mut roles = processes.iter().filter_map(|process| vocabulary.role(&process.role));
    if let Some(companion) = roles.find(|other| other.beside == Some(role)) {
        let message = format!("cannot remove {role}: {} runs beside it", companion.name);
        let hint = format!("remove {} too, or keep {role}", companion.name);
        return Err(SpannedError::at(removal.place, message).hint(hint));
    }
    let targets = |fault: &Fault| fault.groups().iter().any(|it| selects(it, role, vocabulary));
    if let Some(index) = scenario.faults.iter().position(targets) {
        let place = root.items("fault")[index].place;
        return Err(SpannedError::at(place, format!("a fault targets {role}")));
    }
    let is_unserved = |name: &str| {
        vocabulary.service(name).is_some_and(|service| service.needs == role)
            && scenario.loads.iter().all(|load| load.service != name)
    };
    let measures = root.table("expect").and_then(|expect| expect.node("measures")?.table());
    let expected = measures.into_iter().flatten().map(|(_, entry)| entry.place);
    let places = root.items("objectives").iter().map(|node| node.place).chain(expected);
    for (bound, place) in scenario.objectives.iter().chain(&scenario.expect.measures).zip(places) {
        if let Some(service) = bound.service.as_deref().filter(|name| is_unserved(name)) {
            return Err(SpannedError::at(place, format!("an objective measures {service}")));
        }
    }
    Ok(())
}

/// Whether the group has the form `ROLE@TARGET` for this role or one of its selectors.
fn selects(group: &Group, role: &str, vocabulary: &Vocabulary) -> bool {
    let Group::Beside { role: name, whom } = group else { return false };
    vocabulary.selector(name).map_or(name.as_str(), |selector| selector.role) == role
        || selects(whom, role, vocabulary)
}

fn mentions(message: &str, role: &str) -> bool {
    message.to_lowercase().contains(role)
}

impl Request<'_> {
    /// Points an error at the removal that causes it, if any does.
    pub(super) fn blame_removal(self, error: Diagnostic) -> Diagnostic {
        let Diagnostic { file, line, column, claim, .. } = &error;
        // A hint may list the roles, so it changes with any removal.
        let is_same = |it: &Diagnostic| (&it.file, it.line, &it.claim) == (file, *line, claim);
        let is_cause = |role: &str, outcome: Result<Document, Diagnostic>| match outcome {
            Ok(_) => true,
            // Keeping one of several roles can cause an earlier error, which only hides this one.
            Err(other) => !is_same(&other) && mentions(claim, role),
        };
        match self.removal_where(is_cause) {
            Some((_, at)) if (&at.file, at.line, at.column) == (file, *line, *column) => error,
            Some((role, at)) => Diagnostic {
                claim: format!("cannot remove {role}, which {file}:{line} still needs ({claim})"),
                hint: Some(format!(
                    "override that entry, or keep {role}; an inherited list such as `workload` or \
                     `fault` is replaced as a whole"
                )),
                ..at
            },
            None => error,
        }
    }

    /// Builds a scenario that removes roles, to find those that another process needs.
    ///
    /// # Errors
    /// Returns the position of a removal without which `build` would not fail as it does.
    pub fn check_removals(
        self,
        build: &dyn Fn(Scenario) -> Result<(), String>,
    ) -> Result<(), Diagnostic> {
        let failure = |document| match document {
            Document::Scenario(scenario) => build(*scenario).err(),
            Document::Disaster(_) => None,
        };
        let Some(reason) = self.read(None).ok().and_then(|it| failure(it.loaded.document)) else {
            return Ok(());
        };
        let blamed = self.removal_where(|role, outcome| match outcome.map(failure) {
            Ok(None) => true,
            Ok(Some(other)) if other == reason => false,
            // As in `blame_removal`, another error may only hide this one.
            Ok(Some(_)) | Err(_) => mentions(&reason, role),
        });
        let Some((role, at)) = blamed else { return Ok(()) };
        Err(Diagnostic {
            claim: format!("cannot remove {role}, which is still needed ({reason})"),
            hint: Some(format!("remove or reconfigure what needs it, or keep {role}")),
            ..at
        })
    }

    /// The role and position of the first removal for which `is_cause` accepts the result of
    /// loading without that removal.
    fn removal_where(
        self,
        is_cause: impl Fn(&str, Result<Document, Diagnostic>) -> bool,
    ) -> Option<(String, Diagnostic)> {
        let (merged, sources) = self.merge(None).ok()?;
        let without = |role| self.read(Some(role)).map(|reading| reading.loaded.document);
        let removal = merged
            .removals
            .iter()
            .find(|removal| is_cause(&removal.role, without(&removal.role)))?;
        Some((removal.role.clone(), sources.diagnostic(SpannedError::at(removal.place, ""))))
    }
}
