//! Describes the rules that can explain the worst results of `hadr assess`.

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// A service stays down until an operator acts.
    Outage,
    /// Acknowledged writes are lost.
    Loss,
    Any,
}

pub struct Cause {
    /// Its position among the causes of all systems.
    pub rank: u16,
    pub rule: &'static str,
    /// The role whose failure shows the mistake.
    pub role: &'static str,
    pub harm: Harm,
}

impl Cause {
    pub(crate) const fn new(
        rank: u16,
        rule: &'static str,
        role: &'static str,
        harm: Harm,
    ) -> Cause {
        Cause { rank, rule, role, harm }
    }
}
