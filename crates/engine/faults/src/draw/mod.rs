//! Generates and mutates fault plans from a seed.
//!
//! Each plan uses only a few fault kinds, so that one kind does not mask what another would expose.
//! About half of the faults are triggered by a protocol step rather than a time. See Groce et al.,
//! "Swarm testing" (ISSTA'12), TigerBeetle's VOPR and FoundationDB.

mod background;
mod correlated;
mod enumerate;
mod families;
mod interruptions;
mod rare;
mod retime;
mod stretched;

use hadr_core::engine::random::rng::{
    Address, EnvironmentRng, Purpose, below, entity, environment_rng,
};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::trigger::DISK_WRITE;

pub use self::correlated::InjectionPoint;
pub use self::enumerate::{pairwise_faults, single_faults};
use self::families::Family;
pub use self::rare::{Misconfigurations, Rare};
use super::{Direction, End, Fault, Group, Kind, Pick, Reach, Target, Trigger, When, Window};

/// The targets, triggers and parameters that a scenario makes available to generated faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FaultSpace {
    /// Fault targets, each one or a few processes.
    pub targets: Vec<Group>,
    /// Groups from which a target may be partitioned.
    pub others: Vec<Group>,
    /// Triggers, each set to its first occurrence in any process.
    pub steps: Vec<Trigger>,
    /// Tracepoints at which a process may crash mid-step, in addition to disk writes.
    pub crash_points: Vec<String>,
    /// Operator commands, with arguments, that may be issued at any time.
    pub commands: Vec<(String, Vec<String>)>,
    /// Message kinds that may be dropped or delayed.
    pub messages: Vec<String>,
    /// Roles whose members may be partitioned from each other.
    pub roles: Vec<Group>,
    /// Processes that may lose their disk or one kind of file. One per quorum.
    pub wiped: Vec<(Group, Option<String>)>,
    /// Sets of targets. The design must tolerate the permanent loss of one from each set. One set
    /// may hold the servers of each site, and such a loss is never combined with another.
    pub expendable: Vec<Vec<Group>>,
    /// Opt-in fault kinds to generate as well.
    pub also: Vec<Rare>,
    /// Possible misconfigurations, per family of configuration files.
    pub typos: Vec<Misconfigurations>,
}

const PLANS: Purpose = Purpose::named("faults/draw");
/// Maximum number of faults per plan, excluding background and permanent faults.
const FAULTS_MAX: u64 = 6;
/// Possible lengths of the window in which faults start.
const WINDOWS_S: [u64; 6] = [1, 2, 5, 10, 20, 40];
/// A command at time zero would count as cluster setup.
const EARLIEST: SimDuration = SimDuration::from_micros(1);
/// Delay between the end of the last fault and the final supervision.
const SUPERVISION_DELAY: SimDuration = SimDuration::from_secs(5);

/// Generates fault plans.
pub struct PlanGenerator<'a> {
    space: &'a FaultSpace,
    rng: EnvironmentRng,
    /// The preferred targets of the current plan, if any.
    focus: Vec<Group>,
}

impl<'a> PlanGenerator<'a> {
    /// Creates the generator for plan number `ordinal` of `base_seed`.
    pub fn new(space: &'a FaultSpace, base_seed: u64, ordinal: u64) -> PlanGenerator<'a> {
        let address = Address { seed: base_seed, lineage: 0, entity: entity("drawn plans") };
        PlanGenerator { space, rng: environment_rng(address, PLANS, ordinal), focus: Vec::new() }
    }

    /// Uniform in `0..bound`.
    pub fn below(&mut self, bound: u64) -> u64 {
        below(self.rng.word(), bound)
    }

    fn index(&mut self, bound: usize) -> usize {
        usize::try_from(self.below(bound as u64)).expect("the index fits in usize")
    }

    /// Returns a random element.
    pub fn pick<T: Clone>(&mut self, of: &[T]) -> T {
        of[self.index(of.len())].clone()
    }

    fn target(&mut self) -> Group {
        // Favour targets whose loss the design handles, since they trigger the most recovery logic.
        if !self.space.expendable.is_empty() && self.below(3) == 0 {
            let candidates = self.pick(&self.space.expendable);
            return self.pick(&candidates);
        }
        if self.focus.is_empty() || self.below(4) == 0 {
            return self.pick(&self.space.targets);
        }
        let nth = self.index(self.focus.len());
        self.focus[nth].clone()
    }

    /// Samples a log-uniform duration between `from` and `to`.
    fn duration(&mut self, from: SimDuration, to: SimDuration) -> SimDuration {
        let octaves = u64::from((to.as_nanos() / from.as_nanos()).ilog2()) + 1;
        let low = from.as_nanos() << self.below(octaves);
        let duration = low + self.below(low);
        SimDuration::from_micros(duration.min(to.as_nanos()) / 1_000)
    }

    /// Returns `moment` or a slightly earlier time, when its causes were in progress.
    pub fn at_or_before(&mut self, moment: SimDuration) -> SimDuration {
        let ms = SimDuration::from_millis;
        let before = match self.below(4) {
            0 => self.duration(ms(1), ms(5_000)),
            1 => SimDuration::from_micros(1), // Affects the step itself.
            _ => SimDuration::ZERO,
        };
        moment.saturating_sub(before).max(EARLIEST)
    }

    /// Generates faults to add to `existing`, starting no earlier than `from` on the scenario's
    /// clock.
    pub fn plan(&mut self, existing: &[Fault], from: SimDuration) -> Vec<Fault> {
        self.plan_from(existing, from, None)
    }

    /// Like [`Self::plan`], with the first fault aimed at `moment`.
    pub fn plan_at(&mut self, existing: &[Fault], moment: &InjectionPoint) -> Vec<Fault> {
        self.plan_from(existing, moment.at, Some(moment))
    }

    fn plan_from(
        &mut self,
        existing: &[Fault],
        from: SimDuration,
        aim: Option<&InjectionPoint>,
    ) -> Vec<Fault> {
        let families = self.swarm();
        let window = SimDuration::from_secs(self.pick(&WINDOWS_S));
        let count = 1 + self.below(if existing.is_empty() { FAULTS_MAX } else { FAULTS_MAX / 2 });
        let mut all = existing.to_vec();
        for _ in 0..count {
            let fault = self.fault(&families, (from, window), &all);
            let fault = match (all[existing.len()..].last(), aim) {
                (None, Some(moment)) => self.aim(fault, moment),
                (Some(last), _) if self.below(3) != 0 => self.relate(fault, last, &all),
                _ => fault,
            };
            all.push(fault);
        }
        let exposure =
            all[existing.len()..].iter().find_map(|lie| rare::exposing_power_loss(lie, &all));
        all.extend(exposure);
        all.extend(self.background_fault(&all, (from, window)));
        self.add_permanent_failures(&mut all, from);
        all.split_off(existing.len())
    }

    /// Returns the plan with one fault removed, modified or added.
    pub fn mutated(&mut self, plan: &[Fault], from: SimDuration) -> Vec<Fault> {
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
            // These targets depend on the trigger, so replace the whole fault.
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
                let same_scope = fresh.kind.targets_hosts() == plan[at].kind.targets_hosts();
                let is_named = fresh.target.of != Group::Actor || has_actor(&plan[at].when);
                let is_recoverable = ![&fresh, &plan[at]].into_iter().any(does_permanent_damage);
                match same_scope && is_named && is_recoverable {
                    // Intercepts apply everywhere, but other faults must spare the clients for the
                    // audit.
                    true if fresh.target.of == Group::Everything => {
                        plan[at].target.of = Group::Servers;
                    }
                    true => plan[at].target = fresh.target,
                    false => plan[at] = fresh,
                }
            }
            _ => unreachable!("the sample is below five"),
        }
        plan
    }

    /// Joins a random prefix of `first` to a random suffix of `second`.
    pub fn spliced(&mut self, first: &[Fault], second: &[Fault]) -> Vec<Fault> {
        let (head, tail) = (self.index(first.len() + 1), self.index(second.len() + 1));
        let mut plan = first[..head].to_vec();
        for fault in &second[tail..] {
            let is_too_much =
                does_permanent_damage(fault) && plan.iter().any(does_permanent_damage);
            if !is_too_much && !plan.iter().any(|taken| taken.name == fault.name) {
                plan.push(fault.clone());
            }
        }
        if plan.is_empty() { self.mutated(first, SimDuration::ZERO) } else { plan }
    }

    fn fault(
        &mut self,
        families: &[(Family, u64)],
        between: (SimDuration, SimDuration),
        existing: &[Fault],
    ) -> Fault {
        let mut roll = self.below(families.iter().map(|family| family.1).sum());
        let holds = |(family, weight): &(Family, u64)| match roll.checked_sub(*weight) {
            Some(rest) => {
                roll = rest;
                None
            }
            None => Some(*family),
        };
        let mut family =
            families.iter().find_map(holds).expect("the sample is below the total weight");
        if family.damages_disk() && existing.iter().any(does_permanent_damage) {
            family = Family::Kill;
        }
        let (kind, of) = self.kind(family, between.0);
        let when = self.when(&kind, between);
        // Every process writes to disk. Any other tracepoint already implies its process.
        let is_own = |mark: &String| mark != DISK_WRITE;
        let is_own = matches!(&when.trigger, Trigger::Step { mark, .. } if is_own(mark));
        let of = if is_own { Group::Everything } else { of };
        // The process that fires the trigger is mid-protocol, which makes it a good target.
        let hits_actor = has_actor(&when) && kind.suits_any_target() && self.below(2) == 0;
        let of = if hits_actor { Group::Actor } else { of };
        let until = self.end(&kind, between);
        Fault {
            name: unique_name(kind.id(), existing),
            kind,
            target: Target { of, pick: Pick::Newest },
            when,
            until,
            give_up: SimDuration::from_secs(10),
        }
    }

    fn role(&mut self) -> Group {
        if self.space.roles.is_empty() { Group::Everything } else { self.pick(&self.space.roles) }
    }

    fn reach(&mut self, direction: Direction) -> Reach {
        let mut from = vec![self.pick(&self.space.others)];
        if self.below(2) == 0 {
            // A node cut off from its peers and monitors may still be reachable by clients.
            for role in &self.space.roles {
                from.extend((self.below(2) == 0 && !from.contains(role)).then(|| role.clone()));
            }
        }
        Reach { from, except: Vec::new(), direction }
    }

    /// Samples the fault's end: usually a duration that scales with the plan's window, sometimes a
    /// later protocol step.
    fn end(&mut self, kind: &Kind, (from, window): (SimDuration, SimDuration)) -> End {
        if kind.is_one_shot() {
            return End::Act;
        }
        // An impairment's end must be known when packets are sent. `DiskLie` needs a known end to
        // schedule the power loss before it.
        let may_wait =
            !matches!(kind, Kind::Impair { .. } | Kind::DiskLie) && !self.space.steps.is_empty();
        if may_wait && self.below(4) == 0 {
            let trigger = self.step();
            let before = Some(from + window.scaled(3, 1));
            let window = Window { since: SimDuration::ZERO, before };
            return End::On(When { trigger, window, ..When::at(self.trigger_delay()) });
        }
        End::After(match self.below(4) {
            // Long enough for peers to time out.
            0 => self.duration(SimDuration::from_secs(8), SimDuration::from_secs(60)),
            _ => self.duration(SimDuration::from_millis(50), window),
        })
    }

    /// Picks a protocol step, favouring role changes.
    fn step(&mut self) -> Trigger {
        let role_changes = |step: &&Trigger| {
            matches!(step, Trigger::RoleClaimed { .. } | Trigger::RoleLost { .. })
        };
        let role_changes: Vec<Trigger> =
            self.space.steps.iter().filter(role_changes).cloned().collect();
        if !role_changes.is_empty() && self.below(3) == 0 {
            return self.pick(&role_changes);
        }
        self.pick(&self.space.steps)
    }

    /// Samples the delay after a trigger, which is usually zero.
    fn trigger_delay(&mut self) -> SimDuration {
        let (soon, later) = (SimDuration::from_micros(100), SimDuration::from_secs(5));
        if self.below(3) == 0 { self.duration(soon, later) } else { SimDuration::ZERO }
    }

    /// Samples a start: a time, a protocol step, or a crash point within a step.
    fn when(&mut self, kind: &Kind, between: (SimDuration, SimDuration)) -> When {
        let (from, window) = between;
        let at = from + SimDuration::from_micros(self.below(window.as_nanos() / 1_000));
        let window = Window { since: at, before: Some(from + window.scaled(2, 1)) };
        let may_crash = matches!(kind, Kind::Kill | Kind::PowerLoss);
        match self.below(4) {
            0 if may_crash => {
                let own = !self.space.crash_points.is_empty() && self.below(2) == 0;
                let mark = match own {
                    true => self.pick(&self.space.crash_points),
                    false => DISK_WRITE.to_string(),
                };
                let (nth, effects) = (1 + self.small_number(64), self.small_number(8));
                let trigger = Trigger::Step { mark, nth, effects };
                When { trigger, window, ..When::at(SimDuration::ZERO) }
            }
            0 | 1 if !self.space.steps.is_empty() => {
                let trigger = self.step().nth(self.nth(8));
                When { trigger, window, ..When::at(self.trigger_delay()) }
            }
            _ => When::at(at.max(EARLIEST)),
        }
    }

    /// Samples an occurrence number. Half are 1, because rare steps seldom happen twice.
    fn nth(&mut self, most: u64) -> u32 {
        if self.below(2) == 0 { 1 } else { 2 + self.small_number(most) }
    }

    /// Samples a number below `2 * most`, biased towards small values.
    fn small_number(&mut self, most: u64) -> u32 {
        let octave = self.below(u64::from(most.ilog2()) + 2);
        let low = (1u64 << octave) >> 1;
        u32::try_from(low + self.below(low.max(1))).expect("the value is in range")
    }
}

/// Whether the fault does damage that healing cannot undo. Two such faults may exceed what a design
/// tolerates.
pub fn does_permanent_damage(fault: &Fault) -> bool {
    fault.kind.damages_disk() || fault.until == End::Tolerated
}

/// Whether a process fires the trigger, so that `Group::Actor` is defined.
const fn has_actor(when: &When) -> bool {
    matches!(
        when.trigger,
        Trigger::Tracepoint { .. } | Trigger::RoleClaimed { .. } | Trigger::RoleLost { .. }
    )
}

fn unique_name(name: &str, existing: &[Fault]) -> String {
    let free = |name: &String| existing.iter().all(|taken| taken.name != *name);
    (1..).map(|nth| format!("{name} {nth}")).find(free).expect("an unused name exists")
}

/// Returns the last fault of every generated plan, which restarts stopped daemons after all other
/// faults end. Services must then recover.
pub fn final_supervision() -> Fault {
    let when = When { trigger: Trigger::OthersOver, ..When::at(SUPERVISION_DELAY) };
    Fault {
        name: "restart stopped daemons".to_string(),
        kind: Kind::Supervise,
        target: Target { of: Group::Everything, pick: Pick::All },
        when,
        until: End::Never,
        give_up: SimDuration::ZERO,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use hadr_core::history::Role;

    use super::*;

    fn space() -> FaultSpace {
        let process = |name: &str| Group::Process(name.to_string());
        FaultSpace {
            targets: vec![process("zk1"), process("zk2")],
            others: vec![Group::Everything, process("zk3")],
            steps: vec![Trigger::RoleClaimed { role: Role::Leader, nth: 1, by: None }],
            crash_points: Vec::new(),
            commands: vec![("failover".to_string(), Vec::new())],
            messages: vec!["QuorumProtocol.ACK".to_string()],
            roles: vec![Group::Role("zookeeper".to_string())],
            wiped: Vec::new(),
            expendable: vec![vec![process("zk1")]],
            ..FaultSpace::default()
        }
    }

    #[test]
    fn plans_are_deterministic_and_cover_all_kinds() {
        let space = space();
        let from = SimDuration::from_secs(30);
        let (mut kinds, mut triggers) = (BTreeSet::new(), BTreeSet::new());
        for ordinal in 0..500 {
            let plan = PlanGenerator::new(&space, 7, ordinal).plan(&[], from);
            assert_eq!(plan, PlanGenerator::new(&space, 7, ordinal).plan(&[], from));
            // Allow for a background fault and a permanent failure.
            assert!((1..=FAULTS_MAX + 2).contains(&(plan.len() as u64)));
            let names: BTreeSet<_> = plan.iter().map(|fault| &fault.name).collect();
            assert_eq!(names.len(), plan.len(), "random values are addressed by name");
            for fault in &plan {
                kinds.insert(fault.kind.id());
                let When { trigger, window, after, .. } = &fault.when;
                let crash = matches!(trigger, Trigger::Step { .. });
                triggers.insert((crash, *trigger == Trigger::Clock));
                assert!(*trigger != Trigger::Clock || from <= *after);
                assert!(*trigger == Trigger::Clock || from <= window.since);
                assert!(window.before.is_none_or(|before| window.since < before));
            }
        }
        // One-way cuts count as `cut`, there are no wipe targets, `Slow` has two names, and
        // `supervise` is added.
        assert_eq!(kinds.len(), 22, "{kinds:?}");
        assert_eq!(triggers.len(), 3);
    }

    #[test]
    fn rare_kinds_are_opt_in_and_damage_one_disk() {
        let zk = |name: &str| Group::Process(name.to_string());
        let lines = vec![("tickTime".to_string(), "10".to_string())];
        let (wiped, typos) =
            (vec![(zk("zk3"), None)], vec![Misconfigurations { of: vec![zk("zk1")], lines }]);
        let offered = FaultSpace { wiped, typos, ..space() };
        let requested = FaultSpace { also: Rare::ALL.to_vec(), ..offered.clone() };
        let plans = |space| {
            (0..500).map(move |nth| PlanGenerator::new(space, 7, nth).plan(&[], SimDuration::ZERO))
        };
        let kinds = |of| BTreeSet::from_iter(plans(of).flatten().map(|fault| fault.kind.id()));
        assert_eq!(&kinds(&requested) - &kinds(&offered), Rare::ALL.map(Rare::name).into());
        for plan in plans(&requested) {
            let damaging = Vec::from_iter(plan.iter().filter(|fault| fault.kind.damages_disk()));
            assert!(
                damaging.len() <= 1 && damaging.iter().all(|fault| fault.target.of == zk("zk3"))
            );
            let lies = damaging.iter().any(|fault| fault.kind == Kind::DiskLie);
            let is_cut =
                |fault: &Fault| fault.kind == Kind::PowerLoss && fault.target.of == zk("zk3");
            assert!(!lies || plan.iter().any(is_cut), "{plan:?}");
        }
    }

    #[test]
    fn generated_commands_are_never_setup() {
        let space = space();
        for ordinal in 0..20_000 {
            let mut generator = PlanGenerator::new(&space, 7, ordinal);
            let plan = generator.plan(&[], SimDuration::ZERO);
            let moment = InjectionPoint {
                at: generator.at_or_before(SimDuration::ZERO),
                by: Group::Everything,
            };
            let more =
                [generator.mutated(&plan, SimDuration::ZERO), generator.plan_at(&plan, &moment)];
            assert!(!more.iter().flatten().any(Fault::is_setup), "{more:?}");
        }
    }

    /// Independently sampled times would almost never coincide.
    #[test]
    fn generates_back_to_back_faults() {
        let space = space();
        let is_relay = |two: &[Fault]| {
            two[0].until == End::After(two[1].when.after.saturating_sub(two[0].when.after))
        };
        let plans =
            (0..500).map(|nth| PlanGenerator::new(&space, 7, nth).plan(&[], SimDuration::ZERO));
        assert!(25 < plans.filter(|plan| plan.windows(2).any(is_relay)).count());
    }

    #[test]
    fn mutation_changes_one_fault() {
        let space = space();
        let plan = PlanGenerator::new(&space, 7, 1).plan(&[], SimDuration::ZERO);
        for ordinal in 0..100 {
            let mutated = PlanGenerator::new(&space, 7, ordinal).mutated(&plan, SimDuration::ZERO);
            let kept = mutated.iter().filter(|fault| plan.contains(fault)).count();
            assert!(plan.len() - 1 <= kept && mutated.len() <= plan.len() + 1);
        }
    }
}
