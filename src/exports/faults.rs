//! Fault definitions and random schedules.

pub use hadr_faults::{
    Backup, Device, Direction, End, Fault, Group, Injection, InjectionOutcome, Kind, Part, Pick,
    Reach, Shape, SkipReason, Target, Trigger, When, Window, kind, plan,
};
#[doc(hidden)]
pub use hadr_faults::{Injection as Injury, InjectionOutcome as Fate, SkipReason as Unstruck};
pub mod draw {
    pub use hadr_faults::draw::*;
    #[doc(hidden)]
    pub use hadr_faults::draw::{
        FaultSpace as Palette, InjectionPoint as Moment, Misconfigurations as Typos,
        PlanGenerator as Drawer, does_permanent_damage as takes_from_all,
        final_supervision as looked_after, pairwise_faults as each_kind,
        single_faults as each_other_kind,
    };
}
pub mod outcome {
    pub use hadr_faults::outcome::*;
    #[doc(hidden)]
    pub use hadr_faults::outcome::{
        Injection as Injury, InjectionOutcome as Fate, SkipReason as Unstruck,
    };
}
