//! Plan: the list of faults, out of a checked tree.
//!
//! Here: whom a name can mean, when it strikes, an end that someone wrote (`kinds`: what it does).
//! Never here: who answers to a name when the fault strikes.
//! Modelled on: STYLE rule 18.

use super::aliases::standard_name;
use super::complaint::{Place, Wrong};
use super::fields::Fields;
use super::model::Topology;
use super::tree::Node;
use super::vocabulary::Vocabulary;
use crate::engine::time::SimDuration;
use crate::faults::{End, Fault, Group, Kind, Pick, Target, Trigger, When, Window};
use crate::history::{NoteName, Role};

/// Whether a group may be several, of whom no `pick` chooses one.
pub(super) fn is_struck_whole(group: &Group, words: &Vocabulary) -> bool {
    if let Group::Beside { role, whom } = group {
        return words
            .selector(role)
            .map_or_else(|| is_struck_whole(whom, words), |one| one.is_drawn);
    }
    if let Group::Selector(name) = group {
        return words.selector(name).is_some_and(|one| one.is_drawn);
    }
    !matches!(group, Group::Process(_) | Group::Actor)
}

/// Reads faults. Without a topology (a disaster) names of hosts, racks and sites are taken as they
/// are, and names of processes are refused.
pub(super) struct PlanReader<'a> {
    pub(super) words: &'a Vocabulary,
    pub(super) topology: Option<&'a Topology>,
}

impl PlanReader<'_> {
    pub(super) fn read(&self, nodes: &[Node]) -> Result<Vec<Fault>, Wrong> {
        let mut faults: Vec<Fault> = Vec::new();
        for node in nodes {
            let fields = Fields(node);
            let mut fault = self.fault(fields)?;
            let taken = |name: &str| faults.iter().any(|fault| fault.name == name);
            if taken(&fault.name) {
                if let Some(name) = fields.node("name") {
                    return Err(Wrong::at(name.place, "duplicate fault name; choose a unique one"));
                }
                let numbered = |n: usize| format!("{} {n}", fault.name);
                let free = (2..).map(numbered).find(|name| !taken(name));
                fault.name = free.expect("some number is free");
            }
            faults.push(fault);
        }
        Ok(faults)
    }

    fn fault(&self, fields: Fields<'_>) -> Result<Fault, Wrong> {
        let kind = self.kind(fields)?;
        let of = match fields.node("target") {
            Some(node) if node.text() == Some("actor") => actor(node, fields)?,
            Some(node) => self.group(node)?,
            None if matches!(kind, Kind::Admin { .. }) => Group::Everything,
            None => {
                return Err(Wrong::at(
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
        if let Some(node) =
            fields.node("pick").filter(|_| is_struck_whole(&of, self.words) && pick != Pick::All)
        {
            let claim = format!("`pick` has no effect: the fault affects all of {}", of.phrase());
            return Err(Wrong::at(node.place, claim)
                .hint("remove `pick`, or target a process or a single-process selector"));
        }
        let when = match (fields.node("at"), fields.node("on")) {
            (Some(_), None) => When::at(fields.span("at").unwrap_or_default()),
            (None, Some(on)) => {
                let on = Fields(on);
                let when = match on.node("effects") {
                    Some(_) => Self::crash_point(on, &kind)?,
                    None => self.when(on)?,
                };
                When { window: Self::window(on)?, ..when }
            }
            (None, None) => {
                let wrong = Wrong::at(fields.0.place, "the fault has no start time or trigger");
                return Err(wrong.hint("add at = \"60s\" or on = { tracepoint = … }"));
            }
            (Some(_), Some(on)) => {
                return Err(Wrong::at(on.place, "set either `at` or `on`, not both"));
            }
        };
        if let (Trigger::Step { .. }, Some(node)) = (&when.trigger, fields.node("within")) {
            let claim = "cannot combine `within` with `effects`: the target crashes immediately";
            return Err(Wrong::at(node.place, claim));
        }
        let when = When { within: fields.span("within").unwrap_or_default(), ..when };
        let until = self.end(fields, &kind)?;
        let stock_name = || format!("{} {}", kind.name(), of.phrase());
        let name = fields.text("name").map_or_else(stock_name, str::to_string);
        let give_up = fields.span("give_up").unwrap_or(SimDuration::from_secs(60));
        Ok(Fault { name, kind, target: Target { of, pick }, when, until, give_up })
    }

    fn end(&self, fields: Fields<'_>, kind: &Kind) -> Result<End, Wrong> {
        let written = (fields.node("for"), fields.node("until"));
        if kind.is_act() {
            return match written.0.or(written.1) {
                None => Ok(End::Act),
                Some(node) => Err(Wrong::at(
                    node.place,
                    format!(
                        "`{}` is a one-off action; remove `for` or `until`",
                        standard_name("faults", kind.name())
                    ),
                )),
            };
        }
        match written {
            (Some(_), None) => Ok(End::After(fields.span("for").unwrap_or_default())),
            (None, Some(node)) if node.text() == Some("tolerated") => Ok(End::Tolerated),
            (None, Some(node)) if node.text().is_some() => Ok(End::Never),
            (None, Some(node)) => match Fields(node).node("since") {
                Some(node) => {
                    Err(Wrong::at(node.place, "`since` is allowed in `on`, but not in `until`"))
                }
                None => {
                    let when = self.when(Fields(node))?;
                    Ok(End::On(When { window: Self::window(Fields(node))?, ..when }))
                }
            },
            (None, None) => {
                let wrong = Wrong::at(fields.0.place, "the fault has no end");
                Err(wrong
                    .hint("add for = \"20s\", until = \"never\" or until = { tracepoint = … }"))
            }
            (Some(_), Some(node)) => {
                Err(Wrong::at(node.place, "set either `for` or `until`, not both"))
            }
        }
    }

    /// The target itself passes a mark, and dies within that step.
    fn crash_point(fields: Fields<'_>, kind: &Kind) -> Result<When, Wrong> {
        let effects = fields.node("effects").expect("the caller found it");
        if !matches!(kind, Kind::Kill | Kind::PowerLoss) {
            let claim =
                format!("`{}` does not support `effects`", standard_name("faults", kind.name()));
            return Err(Wrong::at(effects.place, claim).hint("use kill or power-loss"));
        }
        let Some(mark) = fields.text("mark") else {
            let wrong = Wrong::at(effects.place, "`effects` needs a `tracepoint`");
            return Err(
                wrong.hint("on = { tracepoint = \"engine/disk-write\", nth = 3, effects = 0 }")
            );
        };
        for (other, why) in [
            ("by", "the tracepoint is always counted in the target"),
            ("after", "the target crashes immediately"),
            ("note", "the tracepoint must be the only trigger"),
            ("claimed", "the tracepoint must be the only trigger"),
            ("lost", "the tracepoint must be the only trigger"),
            ("over", "the tracepoint must be the only trigger"),
        ] {
            if let Some(node) = fields.node(other) {
                let other = standard_name("fields", other);
                return Err(Wrong::at(
                    node.place,
                    format!("cannot combine `{other}` with `effects`: {why}"),
                ));
            }
        }
        let nth = fields.count_in("nth", 1, 1..=1_000_000)?;
        let effects = fields.count_in("effects", 0, 0..=1_000_000)?;
        let trigger = Trigger::Step { mark: mark.to_string(), nth, effects };
        Ok(When { trigger, ..When::at(SimDuration::ZERO) })
    }

    /// In which part of the clock a trigger looks out.
    fn window(fields: Fields<'_>) -> Result<Window, Wrong> {
        let since = fields.span("since").unwrap_or_default();
        let before = fields.span("before");
        match (before, fields.node("before")) {
            (Some(before), Some(node)) if before <= since => {
                Err(Wrong::at(node.place, "`before` must be later than `since`"))
            }
            _ => Ok(Window { since, before }),
        }
    }

    fn when(&self, fields: Fields<'_>) -> Result<When, Wrong> {
        if let Some(node) = fields.node("effects") {
            return Err(Wrong::at(node.place, "`effects` is allowed in `on`, but not in `until`"));
        }
        let nth = fields.count_in("nth", 1, 1..=1_000_000)?;
        let by = || fields.node("by").map(|node| self.group(node)).transpose();
        let after = fields.span("after").unwrap_or_default();
        let sources = ["mark", "note", "claimed", "lost", "over"];
        let mut written = sources.into_iter().filter_map(|name| Some((name, fields.text(name)?)));
        let (Some((source, text)), None) = (written.next(), written.next()) else {
            let sources = sources.map(|source| standard_name("fields", source));
            let claim = format!("a trigger needs exactly one of {}", sources.join(", "));
            return Err(Wrong::at(fields.0.place, claim));
        };
        let role = || ROLES.iter().find(|role| role.name() == text).copied();
        let role = || role().expect("the shape lists the roles");
        let trigger = match source {
            "mark" => Trigger::Mark { mark: text.to_string(), nth, by: by()? },
            "note" => Trigger::Noted { note: NoteName::named(text), nth, by: by()? },
            "claimed" => Trigger::RoleClaimed { role: role(), nth, by: by()? },
            "lost" => Trigger::RoleLost { role: role(), nth, by: by()? },
            _ => {
                if let Some(node) = fields.node("nth").or(fields.node("by")) {
                    let claim = "`nth` and `by` do not apply to `over`";
                    return Err(Wrong::at(node.place, claim).hint("remove them"));
                }
                Trigger::OthersOver
            }
        };
        Ok(When { trigger, ..When::at(after) })
    }

    /// A name can be a selector, a role, a process, or a place with its prefix; in this order.
    pub(super) fn group(&self, node: &Node) -> Result<Group, Wrong> {
        self.group_named(node.place, node.text().unwrap_or_default())
    }

    fn group_named(&self, place: Place, text: &str) -> Result<Group, Wrong> {
        let owned = |name: &str| name.to_string();
        if text == "everything" {
            return Ok(Group::Everything);
        }
        if text == Group::SERVERS {
            return Ok(Group::Servers);
        }
        if let Some((role, whom)) = text.split_once('@') {
            let is_known = self.words.role(role).is_some() || self.words.selector(role).is_some();
            if !is_known && role != Group::SERVERS {
                let known = self.words.roles.iter().map(|role| role.name);
                return Err(Wrong::unknown(place, "role", role, known));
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
                    return Err(Wrong::unknown(place, "target prefix", other, kinds));
                }
            };
            return match known {
                Some(known) if !known.contains(&name) => {
                    Err(Wrong::unknown(place, kind, name, known))
                }
                Some(_) | None => Ok(group),
            };
        }
        let selector = self.words.selector(text);
        let role = self.words.role(text).map(|role| role.name);
        if let Some(needed) = selector.map(|selector| selector.role).or(role) {
            let lacking = self.topology.is_some() && processes().all(|p| p.role != needed);
            if lacking {
                return Err(Wrong::at(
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
        let selectors = self.words.selectors.iter().map(|selector| selector.name);
        let roles = self.words.roles.iter().map(|role| role.name);
        let names = processes().map(|process| process.name.as_str());
        let known = selectors.chain(roles).chain(names).chain(["everything", "servers"]);
        Err(Wrong::unknown(place, "target", text, known))
    }
}

/// Whoever sets the fault off: there must be somebody.
fn actor(node: &Node, fields: Fields<'_>) -> Result<Group, Wrong> {
    let wrong = |claim: &str, hint: &str| Err(Wrong::at(node.place, claim).hint(hint));
    match fields.node("on") {
        None => wrong("target \"actor\" needs a trigger", "add on = { tracepoint = … }"),
        Some(on) if on.get("effects").is_some() => wrong(
            "cannot combine target \"actor\" with `effects`",
            "use target = \"everything\" to crash whichever process reaches the tracepoint",
        ),
        Some(_) => Ok(Group::Actor),
    }
}

const ROLES: [Role; 5] =
    [Role::Active, Role::Standby, Role::Leader, Role::Follower, Role::Controller];
