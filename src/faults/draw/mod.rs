//! Draw: plans of faults out of a seed.
//!
//! Swarm testing: each plan is made of a few kinds only, so that no kind drowns what another would
//! have shown. Half of the faults strike at a protocol's own step rather than at a time.
//!
//! Here: which faults go together, when, whom, until when; how a plan is changed a little.
//! Never here: whether a plan was worth it; who answers to a name.
//! Modelled on: Groce et al., "Swarm testing" (ISSTA'12); TigerBeetle's VOPR; FoundationDB.

mod each;
mod families;
mod lasting;
mod moved;
mod rare;
mod related;

pub use self::each::{each_kind, each_other_kind};
pub use self::rare::{Rare, Typos};
pub use self::related::Moment;

use self::families::Family;
use super::{Direction, End, Fault, Group, Kind, Pick, Reach, Target, Trigger, When, Window};
use crate::engine::dice::{Address, Purpose, Weather, below, entity, weather};
use crate::engine::time::SimDuration;
use crate::engine::trigger::DISK_WRITE;

/// What a scenario offers to a plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Palette {
    /// Whom a fault may strike: one or a few processes each.
    pub targets: Vec<Group>,
    /// Whom a cut may part them from.
    pub others: Vec<Group>,
    /// Steps at which a fault may strike, each as its first occurrence by anybody.
    pub steps: Vec<Trigger>,
    /// Marks, beside each write to a disk, in whose step a process may die.
    pub crash_points: Vec<String>,
    /// What an operator may command at any moment, with arguments.
    pub commands: Vec<(String, Vec<String>)>,
    /// Kinds of message that may be lost or late.
    pub messages: Vec<String>,
    /// Roles that can fall apart.
    pub roles: Vec<Group>,
    /// Who may lose its disk, or its files of a kind: one process of each quorum.
    pub wiped: Vec<(Group, Option<String>)>,
    /// Whom the design is meant to do without: of each of these one may be gone for good.
    pub expendable: Vec<Vec<Group>>,
    /// What is drawn beside the usual kinds.
    pub also: Vec<Rare>,
    /// What may be mistyped, for each family of files.
    pub typos: Vec<Typos>,
}

const PLANS: Purpose = Purpose::named("faults/draw");
/// A drawn plan has at most so many faults.
const FAULTS_MAX: u64 = 6;
/// Faults begin within so long.
const WINDOWS_S: [u64; 6] = [1, 2, 5, 10, 20, 40];
/// A command at zero would be one that brings the design up.
const SOONEST: SimDuration = SimDuration::from_micros(1);
/// Somebody looks after the daemons so long after the last fault.
const LOOKED_AFTER: SimDuration = SimDuration::from_secs(5);

/// Draws plans, one after another.
pub struct Drawer<'a> {
    palette: &'a Palette,
    weather: Weather,
    /// Whom the plan that is being drawn is about; none: anybody.
    focus: Vec<Group>,
}

impl<'a> Drawer<'a> {
    /// The draws of this number under this root.
    pub fn new(palette: &'a Palette, root: u64, ordinal: u64) -> Drawer<'a> {
        let address = Address { seed: root, lineage: 0, entity: entity("drawn plans") };
        Drawer { palette, weather: weather(address, PLANS, ordinal), focus: Vec::new() }
    }

    /// Uniform in `0..bound`.
    pub fn below(&mut self, bound: u64) -> u64 {
        below(self.weather.word(), bound)
    }

    fn index(&mut self, bound: usize) -> usize {
        usize::try_from(self.below(bound as u64)).expect("below an index")
    }

    /// One of these.
    pub fn pick<T: Clone>(&mut self, of: &[T]) -> T {
        of[self.index(of.len())].clone()
    }

    fn target(&mut self) -> Group {
        // Whose loss the design is made for sets most in motion.
        if !self.palette.expendable.is_empty() && self.below(3) == 0 {
            let one_of = self.pick(&self.palette.expendable);
            return self.pick(&one_of);
        }
        if self.focus.is_empty() || self.below(4) == 0 {
            return self.pick(&self.palette.targets);
        }
        let nth = self.index(self.focus.len());
        self.focus[nth].clone()
    }

    /// Log-uniform between the two: short and long ones alike.
    fn span(&mut self, from: SimDuration, to: SimDuration) -> SimDuration {
        let octaves = u64::from((to.as_nanos() / from.as_nanos()).ilog2()) + 1;
        let low = from.as_nanos() << self.below(octaves);
        let span = low + self.below(low);
        SimDuration::from_micros(span.min(to.as_nanos()) / 1_000)
    }

    /// That moment, or one before it: what led there was under way then.
    pub fn about(&mut self, moment: SimDuration) -> SimDuration {
        let ms = SimDuration::from_millis;
        let before = match self.below(4) {
            0 => self.span(ms(1), ms(5_000)),
            1 => SimDuration::from_micros(1), // the step itself meets the fault
            _ => SimDuration::ZERO,
        };
        moment.saturating_sub(before).max(SOONEST)
    }

    /// More faults beside those of a plan, beginning at `from` on the scenario's clock at the
    /// earliest.
    pub fn plan(&mut self, beside: &[Fault], from: SimDuration) -> Vec<Fault> {
        self.plan_from(beside, from, None)
    }

    /// The same, with the first of them aimed at a moment.
    pub fn plan_at(&mut self, beside: &[Fault], moment: &Moment) -> Vec<Fault> {
        self.plan_from(beside, moment.at, Some(moment))
    }

    fn plan_from(
        &mut self,
        beside: &[Fault],
        from: SimDuration,
        aim: Option<&Moment>,
    ) -> Vec<Fault> {
        let families = self.swarm();
        let window = SimDuration::from_secs(self.pick(&WINDOWS_S));
        let count = 1 + self.below(if beside.is_empty() { FAULTS_MAX } else { FAULTS_MAX / 2 });
        let mut all = beside.to_vec();
        for _ in 0..count {
            let fault = self.fault(&families, (from, window), &all);
            let fault = match (all[beside.len()..].last(), aim) {
                (None, Some(moment)) => self.aim(fault, moment),
                (Some(last), _) if self.below(3) != 0 => self.relate(fault, last, &all),
                _ => fault,
            };
            all.push(fault);
        }
        let exposure = all[beside.len()..].iter().find_map(|lie| rare::exposure(lie, &all));
        all.extend(exposure);
        all.extend(self.climate(&all, (from, window)));
        self.take_away(&mut all, from);
        all.split_off(beside.len())
    }

    /// The plan with one fault dropped, moved, or put in.
    pub fn changed(&mut self, plan: &[Fault], from: SimDuration) -> Vec<Fault> {
        let mut plan = plan.to_vec();
        let window = SimDuration::from_secs(self.pick(&WINDOWS_S));
        let families = self.swarm();
        let fresh = self.fault(&families, (from, window), &plan);
        if plan.is_empty() {
            return vec![fresh];
        }
        let at = self.index(plan.len());
        match self.below(5) {
            0 if 1 < plan.len() => drop(plan.remove(at)),
            0 | 1 => plan.push(self.relate(fresh, &plan[at], &plan)),
            // Whoever sets it off, or passes a mark, is no target for another trigger.
            2 if matches!(
                plan[at].target.of,
                Group::Actor | Group::Everything | Group::Servers
            ) =>
            {
                plan[at] = fresh
            }
            2 => plan[at].when = self.when(&plan[at].kind.clone(), (from, window)),
            3 if matches!(plan[at].until, End::After(_) | End::On(_)) => {
                plan[at].until = self.end(&plan[at].kind.clone(), (from, window));
            }
            3 | 4 => {
                let strikes_alike = fresh.kind.strikes_hosts() == plan[at].kind.strikes_hosts();
                let is_named = fresh.target.of != Group::Actor || has_actor(&plan[at].when);
                let is_mild = ![&fresh, &plan[at]].into_iter().any(takes_from_all);
                match strikes_alike && is_named && is_mild {
                    // A message is awaited anywhere; a blow spares the clients, for the audit.
                    true if fresh.target.of == Group::Everything => {
                        plan[at].target.of = Group::Servers;
                    }
                    true => plan[at].target = fresh.target,
                    false => plan[at] = fresh,
                }
            }
            _ => unreachable!("below five"),
        }
        plan
    }

    /// The beginning of one plan and the end of another.
    pub fn spliced(&mut self, one: &[Fault], other: &[Fault]) -> Vec<Fault> {
        let (head, tail) = (self.index(one.len() + 1), self.index(other.len() + 1));
        let mut plan = one[..head].to_vec();
        for fault in &other[tail..] {
            let is_too_much = takes_from_all(fault) && plan.iter().any(takes_from_all);
            if !is_too_much && !plan.iter().any(|taken| taken.name == fault.name) {
                plan.push(fault.clone());
            }
        }
        if plan.is_empty() { self.changed(one, SimDuration::ZERO) } else { plan }
    }

    fn fault(
        &mut self,
        families: &[(Family, u64)],
        between: (SimDuration, SimDuration),
        beside: &[Fault],
    ) -> Fault {
        let mut ticket = self.below(families.iter().map(|family| family.1).sum());
        let holds = |(family, tickets): &(Family, u64)| match ticket.checked_sub(*tickets) {
            Some(rest) => {
                ticket = rest;
                None
            }
            None => Some(*family),
        };
        let mut family = families.iter().find_map(holds).expect("a ticket is somebody's");
        if family.spoils_a_disk() && beside.iter().any(takes_from_all) {
            family = Family::Kill;
        }
        let (kind, of) = self.kind(family, between.0);
        let when = self.when(&kind, between);
        // Every process writes to a disk; who passes any other mark, the mark knows best.
        let is_own = |mark: &String| mark != DISK_WRITE;
        let is_own = matches!(&when.trigger, Trigger::Step { mark, .. } if is_own(mark));
        let of = if is_own { Group::Everything } else { of };
        // Who takes a step of a protocol is in the middle of something: worth a fault of its own.
        let hits_actor = has_actor(&when) && kind.strikes_one() && self.below(2) == 0;
        let of = if hits_actor { Group::Actor } else { of };
        let until = self.end(&kind, between);
        Fault {
            name: free_name(kind.name(), beside),
            kind,
            target: Target { of, pick: Pick::Newest },
            when,
            until,
            give_up: SimDuration::from_secs(10),
        }
    }

    fn role(&mut self) -> Group {
        if self.palette.roles.is_empty() {
            Group::Everything
        } else {
            self.pick(&self.palette.roles)
        }
    }

    fn reach(&mut self, direction: Direction) -> Reach {
        let mut from = vec![self.pick(&self.palette.others)];
        if self.below(2) == 0 {
            // Who has lost its peers and its judges may still hear its clients.
            for role in &self.palette.roles {
                from.extend((self.below(2) == 0 && !from.contains(role)).then(|| role.clone()));
            }
        }
        Reach { from, except: Vec::new(), direction }
    }

    /// A plan has a pace: what begins soon ends soon, mostly. Or it ends when others have gone on
    /// without whom it struck.
    fn end(&mut self, kind: &Kind, (from, window): (SimDuration, SimDuration)) -> End {
        if kind.is_act() {
            return End::Act;
        }
        // How long packets suffer must be known when they leave.
        // A disk that lies loses power before its end.
        let may_wait =
            !matches!(kind, Kind::Impair { .. } | Kind::DiskLie) && !self.palette.steps.is_empty();
        if may_wait && self.below(4) == 0 {
            let trigger = self.step();
            let before = Some(from + window.scaled(3, 1));
            let window = Window { since: SimDuration::ZERO, before };
            return End::On(When { trigger, window, ..When::at(self.late()) });
        }
        End::After(match self.below(4) {
            // Long enough for others to give it up.
            0 => self.span(SimDuration::from_secs(8), SimDuration::from_secs(60)),
            _ => self.span(SimDuration::from_millis(50), window),
        })
    }

    /// A step of a protocol; often one by which somebody takes or loses a role.
    fn step(&mut self) -> Trigger {
        let turns = |step: &&Trigger| {
            matches!(step, Trigger::RoleClaimed { .. } | Trigger::RoleLost { .. })
        };
        let turns: Vec<Trigger> = self.palette.steps.iter().filter(turns).cloned().collect();
        if !turns.is_empty() && self.below(3) == 0 {
            return self.pick(&turns);
        }
        self.pick(&self.palette.steps)
    }

    /// At once as a rule, or some time later.
    fn late(&mut self) -> SimDuration {
        let (soon, later) = (SimDuration::from_micros(100), SimDuration::from_secs(5));
        if self.below(3) == 0 { self.span(soon, later) } else { SimDuration::ZERO }
    }

    /// At a time, at a step of the protocol, or in the middle of one.
    fn when(&mut self, kind: &Kind, between: (SimDuration, SimDuration)) -> When {
        let (from, window) = between;
        let at = from + SimDuration::from_micros(self.below(window.as_nanos() / 1_000));
        let window = Window { since: at, before: Some(from + window.scaled(2, 1)) };
        let may_crash = matches!(kind, Kind::Kill | Kind::PowerLoss);
        match self.below(4) {
            0 if may_crash => {
                let own = !self.palette.crash_points.is_empty() && self.below(2) == 0;
                let mark = match own {
                    true => self.pick(&self.palette.crash_points),
                    false => DISK_WRITE.to_string(),
                };
                let (nth, effects) = (1 + self.short(64), self.short(8));
                let trigger = Trigger::Step { mark, nth, effects };
                When { trigger, window, ..When::at(SimDuration::ZERO) }
            }
            0 | 1 if !self.palette.steps.is_empty() => {
                let trigger = self.step().nth(self.nth(8));
                When { trigger, window, ..When::at(self.late()) }
            }
            _ => When::at(at.max(SOONEST)),
        }
    }

    /// What seldom happens seldom happens twice: the first as often as all others.
    fn nth(&mut self, most: u64) -> u32 {
        if self.below(2) == 0 { 1 } else { 2 + self.short(most) }
    }

    /// Below `2 * most`, and rather small.
    fn short(&mut self, most: u64) -> u32 {
        let octave = self.below(u64::from(most.ilog2()) + 2);
        let low = (1u64 << octave) >> 1;
        u32::try_from(low + self.below(low.max(1))).expect("it is small")
    }
}

/// Whether it takes something away that no heal gives back. Two of the kind may be more than a
/// design can bear.
pub fn takes_from_all(fault: &Fault) -> bool {
    fault.kind.spoils_a_disk() || fault.until == End::Tolerated
}

/// Whether somebody sets it off, who may be its target.
const fn has_actor(when: &When) -> bool {
    matches!(
        when.trigger,
        Trigger::Mark { .. } | Trigger::RoleClaimed { .. } | Trigger::RoleLost { .. }
    )
}

fn free_name(name: &str, beside: &[Fault]) -> String {
    let free = |name: &String| beside.iter().all(|taken| taken.name != *name);
    (1..).map(|nth| format!("{name} {nth}")).find(free).expect("some number is free")
}

/// What ends every drawn plan: once all is over, somebody looks after the daemons. From there a
/// service has to come back.
pub fn looked_after() -> Fault {
    let when = When { trigger: Trigger::OthersOver, ..When::at(LOOKED_AFTER) };
    Fault {
        name: "looked after".to_string(),
        kind: Kind::Supervise,
        target: Target { of: Group::Everything, pick: Pick::All },
        when,
        until: End::Never,
        give_up: SimDuration::ZERO,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Role;
    use std::collections::BTreeSet;

    fn palette() -> Palette {
        let process = |name: &str| Group::Process(name.to_string());
        Palette {
            targets: vec![process("zk1"), process("zk2")],
            others: vec![Group::Everything, process("zk3")],
            steps: vec![Trigger::RoleClaimed { role: Role::Leader, nth: 1, by: None }],
            crash_points: Vec::new(),
            commands: vec![("failover".to_string(), Vec::new())],
            messages: vec!["QuorumProtocol.ACK".to_string()],
            roles: vec![Group::Role("zookeeper".to_string())],
            wiped: Vec::new(),
            expendable: vec![vec![process("zk1")]],
            ..Palette::default()
        }
    }

    #[test]
    fn plans_are_drawn_alike_again_begin_in_time_and_use_every_kind_and_trigger() {
        let palette = palette();
        let from = SimDuration::from_secs(30);
        let (mut kinds, mut triggers) = (BTreeSet::new(), BTreeSet::new());
        for ordinal in 0..500 {
            let plan = Drawer::new(&palette, 7, ordinal).plan(&[], from);
            assert_eq!(plan, Drawer::new(&palette, 7, ordinal).plan(&[], from));
            // And a climate, and one who is gone for good.
            assert!((1..=FAULTS_MAX + 2).contains(&(plan.len() as u64)));
            let names: BTreeSet<_> = plan.iter().map(|fault| &fault.name).collect();
            assert_eq!(names.len(), plan.len(), "draws are addressed by names");
            for fault in &plan {
                kinds.insert(fault.kind.name());
                let When { trigger, window, after, .. } = &fault.when;
                let crash = matches!(trigger, Trigger::Step { .. });
                triggers.insert((crash, *trigger == Trigger::Clock));
                assert!(*trigger != Trigger::Clock || from <= *after);
                assert!(*trigger == Trigger::Clock || from <= window.since);
                assert!(window.before.is_none_or(|before| window.since < before));
            }
        }
        // A one-way cut is a cut, nobody is wiped, two devices can be slow, some are supervised.
        assert_eq!(kinds.len(), 22, "{kinds:?}");
        assert_eq!(triggers.len(), 3);
    }

    #[test]
    fn rare_kinds_are_drawn_on_request_and_spoil_one_disk_at_most() {
        let zk = |name: &str| Group::Process(name.to_string());
        let lines = vec![("tickTime".to_string(), "10".to_string())];
        let (wiped, typos) = (vec![(zk("zk3"), None)], vec![Typos { of: vec![zk("zk1")], lines }]);
        let offered = Palette { wiped, typos, ..palette() };
        let asked = Palette { also: Rare::ALL.to_vec(), ..offered.clone() };
        let plans = |palette| {
            (0..500).map(move |nth| Drawer::new(palette, 7, nth).plan(&[], SimDuration::ZERO))
        };
        let kinds = |of| BTreeSet::from_iter(plans(of).flatten().map(|fault| fault.kind.name()));
        assert_eq!(&kinds(&asked) - &kinds(&offered), Rare::ALL.map(Rare::name).into());
        for plan in plans(&asked) {
            let spoilt = Vec::from_iter(plan.iter().filter(|fault| fault.kind.spoils_a_disk()));
            assert!(spoilt.len() <= 1 && spoilt.iter().all(|one| one.target.of == zk("zk3")));
            let lies = spoilt.iter().any(|fault| fault.kind == Kind::DiskLie);
            let is_cut = |one: &Fault| one.kind == Kind::PowerLoss && one.target.of == zk("zk3");
            assert!(!lies || plan.iter().any(is_cut), "{plan:?}");
        }
    }

    #[test]
    fn no_drawn_command_is_taken_for_one_that_brings_a_design_up() {
        let palette = palette();
        for ordinal in 0..20_000 {
            let mut draws = Drawer::new(&palette, 7, ordinal);
            let plan = draws.plan(&[], SimDuration::ZERO);
            let moment = Moment { at: draws.about(SimDuration::ZERO), by: Group::Everything };
            let more = [draws.changed(&plan, SimDuration::ZERO), draws.plan_at(&plan, &moment)];
            assert!(!more.iter().flatten().any(Fault::brings_up), "{more:?}");
        }
    }

    /// Independent moments would never fall so.
    #[test]
    fn in_many_plans_one_goes_as_another_comes_back() {
        let palette = palette();
        let is_relay = |two: &[Fault]| {
            two[0].until == End::After(two[1].when.after.saturating_sub(two[0].when.after))
        };
        let plans = (0..500).map(|nth| Drawer::new(&palette, 7, nth).plan(&[], SimDuration::ZERO));
        assert!(25 < plans.filter(|plan| plan.windows(2).any(is_relay)).count());
    }

    #[test]
    fn a_changed_plan_differs_in_one_fault() {
        let palette = palette();
        let plan = Drawer::new(&palette, 7, 1).plan(&[], SimDuration::ZERO);
        for ordinal in 0..100 {
            let changed = Drawer::new(&palette, 7, ordinal).changed(&plan, SimDuration::ZERO);
            let kept = changed.iter().filter(|fault| plan.contains(fault)).count();
            assert!(plan.len() - 1 <= kept && changed.len() <= plan.len() + 1);
        }
    }
}
