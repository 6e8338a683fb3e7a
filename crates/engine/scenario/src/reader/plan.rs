//! Reads the fault list: each fault's target, trigger and explicit end.
//!
//! Target names are validated here but resolved to processes only at injection time.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, Role};
use hadr_core::model::Load;
use hadr_faults::{End, Fault, Group, Kind, Pick, Target, Trigger, When, Window};

use super::fields::Fields;
use crate::model::Topology;
use crate::neutral_targets::{NEUTRAL_TARGETS, NeutralTarget};
use crate::syntax::diagnostic::{SourcePos, SpannedError};
use crate::syntax::tree::Node;
use crate::vocabulary::Vocabulary;

/// Whether a fault affects every member of `group`, so that `pick` has no effect.
pub(crate) fn targets_all_members(group: &Group, vocabulary: &Vocabulary) -> bool {
    if let Group::Beside { role, whom } = group {
        return vocabulary
            .selector(role)
            .map_or_else(|| targets_all_members(whom, vocabulary), |info| info.is_drawn);
    }
    if let Group::Selector(name) = group {
        let neutral = || NeutralTarget::named(name)?.selectors(vocabulary).next();
        return vocabulary.selector(name).or_else(neutral).is_some_and(|info| info.is_drawn);
    }
    !matches!(group, Group::Process(_) | Group::Actor)
}

/// Reads faults. A disaster has no topology, so its host, rack and site names are not checked and
/// process names are rejected.
pub(crate) struct PlanReader<'a> {
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) topology: Option<&'a Topology>,
    /// Empty for a disaster.
    pub(crate) loads: &'a [Load],
}

impl PlanReader<'_> {
    pub(crate) fn read(&self, nodes: &[Node]) -> Result<Vec<Fault>, SpannedError> {
        let mut faults: Vec<Fault> = Vec::new();
        for node in nodes {
            let fields = Fields(node);
            let mut fault = self.fault(fields)?;
            crate::data_damage::check(&fault, fields, &faults)?;
            let taken = |name: &str| faults.iter().any(|fault| fault.name == name);
            if taken(&fault.name) {
                if let Some(name) = fields.node("name") {
                    return Err(SpannedError::at(
                        name.place,
                        "duplicate fault name; choose a unique one",
                    ));
                }
                let numbered = |n: usize| format!("{} {n}", fault.name);
                let free = (2..).map(numbered).find(|name| !taken(name));
                fault.name = free.expect("some number is free");
            }
            faults.push(fault);
        }
        Ok(faults)
    }

    fn fault(&self, fields: Fields<'_>) -> Result<Fault, SpannedError> {
        let kind = self.kind(fields)?;
        let of = match fields.node("target") {
            Some(node) if node.text() == Some("actor") => actor(node, fields)?,
            Some(node) => self.group(node)?,
            None if matches!(kind, Kind::Admin { .. }) => Group::Everything,
            None => {
                return Err(SpannedError::at(
                    fields.0.place,
                    "missing required field \"target\" (the processes or hosts to affect)",
                ));
            }
        };
        let pick = match fields.text("pick") {
            Some("oldest") => Pick::Oldest,
            Some("first") => Pick::First,
            Some("all") => Pick::All,
            Some(_) | None => Pick::Newest,
        };
        if let Some(node) = fields
            .node("pick")
            .filter(|_| targets_all_members(&of, self.vocabulary) && pick != Pick::All)
        {
            let message = format!("`pick` has no effect: the fault affects all of {}", of.phrase());
            return Err(SpannedError::at(node.place, message)
                .hint("remove `pick`, or target a process or a single-process selector"));
        }
        let when = match (fields.node("at"), fields.node("on")) {
            (Some(_), None) => When::at(fields.duration("at").unwrap_or_default()),
            (None, Some(on)) => {
                let on = Fields(on);
                let when = match on.node("effects") {
                    Some(_) => Self::crash_point(on, &kind)?,
                    None => self.when(on)?,
                };
                When { window: Self::window(on)?, ..when }
            }
            (None, None) => {
                let error =
                    SpannedError::at(fields.0.place, "the fault has no start time or trigger");
                return Err(error.hint("add at = \"60s\" or on = { tracepoint = … }"));
            }
            (Some(_), Some(on)) => {
                return Err(SpannedError::at(on.place, "set either `at` or `on`, not both"));
            }
        };
        if let (Trigger::Step { .. }, Some(node)) = (&when.trigger, fields.node("within")) {
            let message = "cannot combine `within` with `effects`: the target crashes immediately";
            return Err(SpannedError::at(node.place, message));
        }
        let when = When { within: fields.duration("within").unwrap_or_default(), ..when };
        let until = self.end(fields, &kind)?;
        let default_name = || format!("{} {}", kind.id(), of.phrase());
        let name = fields.text("name").map_or_else(default_name, str::to_string);
        let give_up = fields.duration("target_timeout").unwrap_or(SimDuration::from_secs(60));
        Ok(Fault { name, kind, target: Target { of, pick }, when, until, give_up })
    }

    fn end(&self, fields: Fields<'_>, kind: &Kind) -> Result<End, SpannedError> {
        let written = (fields.node("for"), fields.node("until"));
        if kind.is_one_shot() {
            return match written.0.or(written.1) {
                None => Ok(End::Act),
                Some(node) => Err(SpannedError::at(
                    node.place,
                    format!("`{}` is a one-off action; remove `for` or `until`", kind.name()),
                )),
            };
        }
        match written {
            (Some(_), None) => Ok(End::After(fields.duration("for").unwrap_or_default())),
            (None, Some(node)) if node.text() == Some("tolerated") => Ok(End::Tolerated),
            (None, Some(node)) if node.text().is_some() => Ok(End::Never),
            (None, Some(node)) => match Fields(node).node("since") {
                Some(node) => Err(SpannedError::at(
                    node.place,
                    "`since` is allowed in `on`, but not in `until`",
                )),
                None => {
                    let when = self.when(Fields(node))?;
                    Ok(End::On(When { window: Self::window(Fields(node))?, ..when }))
                }
            },
            (None, None) => {
                let error = SpannedError::at(fields.0.place, "the fault has no end");
                Err(error
                    .hint("add for = \"20s\", until = \"never\" or until = { tracepoint = … }"))
            }
            (Some(_), Some(node)) => {
                Err(SpannedError::at(node.place, "set either `for` or `until`, not both"))
            }
        }
    }

    /// Reads a trigger that crashes the target in the step in which it reaches a tracepoint.
    fn crash_point(fields: Fields<'_>, kind: &Kind) -> Result<When, SpannedError> {
        let effects = fields.node("effects").expect("the caller found it");
        if !matches!(kind, Kind::Kill | Kind::PowerLoss) {
            let message = format!("`{}` does not support `effects`", kind.name());
            return Err(SpannedError::at(effects.place, message).hint("use kill or power-loss"));
        }
        let Some(mark) = fields.text("tracepoint") else {
            let error = SpannedError::at(effects.place, "`effects` needs a `tracepoint`");
            return Err(
                error.hint("on = { tracepoint = \"engine/disk-write\", nth = 3, effects = 0 }")
            );
        };
        for (other, reason) in [
            ("by", "the tracepoint is always counted in the target"),
            ("after", "the target crashes immediately"),
            ("event", "the tracepoint must be the only trigger"),
            ("claimed", "the tracepoint must be the only trigger"),
            ("lost", "the tracepoint must be the only trigger"),
            ("over", "the tracepoint must be the only trigger"),
        ] {
            if let Some(node) = fields.node(other) {
                return Err(SpannedError::at(
                    node.place,
                    format!("cannot combine `{other}` with `effects`: {reason}"),
                ));
            }
        }
        let nth = fields.count_in("nth", 1, 1..=1_000_000)?;
        let effects = fields.count_in("effects", 0, 0..=1_000_000)?;
        let trigger = Trigger::Step { mark: mark.to_string(), nth, effects };
        Ok(When { trigger, ..When::at(SimDuration::ZERO) })
    }

    /// The time window in which a trigger is armed.
    fn window(fields: Fields<'_>) -> Result<Window, SpannedError> {
        let since = fields.duration("since").unwrap_or_default();
        let before = fields.duration("before");
        match (before, fields.node("before")) {
            (Some(before), Some(node)) if before <= since => {
                Err(SpannedError::at(node.place, "`before` must be later than `since`"))
            }
            _ => Ok(Window { since, before }),
        }
    }

    fn when(&self, fields: Fields<'_>) -> Result<When, SpannedError> {
        if let Some(node) = fields.node("effects") {
            return Err(SpannedError::at(
                node.place,
                "`effects` is allowed in `on`, but not in `until`",
            ));
        }
        let nth = fields.count_in("nth", 1, 1..=1_000_000)?;
        let by = || fields.node("by").map(|node| self.group(node)).transpose();
        let after = fields.duration("after").unwrap_or_default();
        let sources = ["tracepoint", "event", "claimed", "lost", "over"];
        let mut written = sources.into_iter().filter_map(|name| Some((name, fields.text(name)?)));
        let (Some((source, text)), None) = (written.next(), written.next()) else {
            let message = format!("a trigger needs exactly one of {}", sources.join(", "));
            return Err(SpannedError::at(fields.0.place, message));
        };
        let role = || ROLES.iter().find(|role| role.name() == text).copied();
        let role = || role().expect("the shape lists the roles");
        let trigger = match source {
            "tracepoint" => Trigger::Tracepoint { mark: text.to_string(), nth, by: by()? },
            "event" => Trigger::Noted { note: EventName::named(text), nth, by: by()? },
            "claimed" => Trigger::RoleClaimed { role: role(), nth, by: by()? },
            "lost" => Trigger::RoleLost { role: role(), nth, by: by()? },
            _ => {
                if let Some(node) = fields.node("nth").or(fields.node("by")) {
                    let message = "`nth` and `by` do not apply to `over`";
                    return Err(SpannedError::at(node.place, message).hint("remove them"));
                }
                Trigger::OthersOver
            }
        };
        Ok(When { trigger, ..When::at(after) })
    }

    /// Resolves a name as a selector, role, process or service, in that order, or as a prefixed
    /// location such as `rack:a`. A service acts as the role of its clients.
    pub(crate) fn group(&self, node: &Node) -> Result<Group, SpannedError> {
        self.group_named(node.place, node.text().unwrap_or_default())
    }

    fn group_named(&self, place: SourcePos, text: &str) -> Result<Group, SpannedError> {
        let owned = |name: &str| name.to_string();
        if text == "everything" {
            return Ok(Group::Everything);
        }
        if text == Group::SERVERS {
            return Ok(Group::Servers);
        }
        if let Some((role, whom)) = text.split_once('@') {
            let is_known = self.vocabulary.role(role).is_some()
                || self.vocabulary.selector(role).is_some()
                || self.vocabulary.service(role).is_some();
            if !is_known && role != Group::SERVERS {
                let known = self.vocabulary.roles.iter().map(|role| role.name);
                return Err(SpannedError::unknown(place, "role", role, known));
            }
            let whom = Box::new(self.group_named(place, whom)?);
            return Ok(Group::Beside { role: owned(role), whom });
        }
        let processes = || self.topology.into_iter().flat_map(|t| &t.processes);
        if let Some((kind, name)) = text.split_once(':') {
            let (group, known): (_, Option<Vec<&str>>) = match kind {
                "process" => (
                    Group::Process(owned(name)),
                    Some(processes().map(|p| p.name.as_str()).collect()),
                ),
                "host" => (
                    Group::Host(owned(name)),
                    self.topology.map(|t| t.hosts.iter().map(|h| h.name.as_str()).collect()),
                ),
                "rack" => (
                    Group::Rack(owned(name)),
                    self.topology.map(|t| t.racks.iter().map(|r| r.name.as_str()).collect()),
                ),
                "site" | "region-of" => (
                    if kind == "site" { Group::Site } else { Group::RegionOf }(owned(name)),
                    self.topology.map(|t| t.sites.iter().map(|s| s.name.as_str()).collect()),
                ),
                "region" => (
                    Group::Region(owned(name)),
                    self.topology.map(|t| t.sites.iter().map(|s| s.region.as_str()).collect()),
                ),
                "domain" => (
                    Group::Domain(owned(name)),
                    self.topology.map(|t| t.domains.iter().map(|d| d.name.as_str()).collect()),
                ),
                other => {
                    let kinds = ["host", "rack", "site", "region", "region-of", "domain"];
                    return Err(SpannedError::unknown(place, "target prefix", other, kinds));
                }
            };
            return match known {
                Some(known) if !known.contains(&name) => {
                    Err(SpannedError::unknown(place, kind, name, known))
                }
                Some(_) | None => Ok(group),
            };
        }
        let selector = self.vocabulary.selector(text);
        let role = self.vocabulary.role(text).map(|role| role.name);
        if let Some(needed) = selector.map(|selector| selector.role).or(role) {
            let is_missing = self.topology.is_some() && processes().all(|p| p.role != needed);
            if is_missing {
                return Err(SpannedError::at(
                    place,
                    format!("the topology has no {needed}; add one or change the target"),
                ));
            }
            let group = if selector.is_some() { Group::Selector } else { Group::Role };
            return Ok(group(owned(text)));
        }
        if processes().any(|process| process.name == text) {
            return Ok(Group::Process(owned(text)));
        }
        if self.vocabulary.service(text).is_some() {
            if self.topology.is_some() && self.loads.iter().all(|load| load.service != text) {
                let message = format!("no workload uses {text}; add one or change the target");
                return Err(SpannedError::at(place, message));
            }
            return Ok(Group::Role(owned(text)));
        }
        if let Some(target) = NeutralTarget::named(text) {
            let Some(topology) = self.topology else { return Ok(Group::Selector(owned(text))) };
            let message = format!("the topology has no {}; change the target", target.needs);
            let resolved = target.resolve(topology, self.vocabulary);
            return resolved.ok_or_else(|| SpannedError::at(place, message));
        }
        let selectors = self.vocabulary.selectors.iter().map(|selector| selector.name);
        let selectors = selectors.chain(NEUTRAL_TARGETS.iter().map(|target| target.name));
        let roles = self.vocabulary.roles.iter().map(|role| role.name);
        let names = processes().map(|process| process.name.as_str());
        let services = self.loads.iter().map(|load| load.service.as_str());
        let known = selectors.chain(roles).chain(names).chain(services);
        let known = known.chain(["everything", "servers"]);
        Err(SpannedError::unknown(place, "target", text, known))
    }
}

/// The process that fires the trigger. Valid only if the fault has one.
fn actor(node: &Node, fields: Fields<'_>) -> Result<Group, SpannedError> {
    let error = |message: &str, hint: &str| Err(SpannedError::at(node.place, message).hint(hint));
    match fields.node("on") {
        None => error("target \"actor\" needs a trigger", "add on = { tracepoint = … }"),
        Some(on) if on.get("effects").is_some() => error(
            "cannot combine target \"actor\" with `effects`",
            "use target = \"everything\" to crash whichever process reaches the tracepoint",
        ),
        Some(_) => Ok(Group::Actor),
    }
}

const ROLES: [Role; 5] =
    [Role::Active, Role::Standby, Role::Leader, Role::Follower, Role::Controller];
