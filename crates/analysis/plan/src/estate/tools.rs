//! The software that a design may need, and that neither upstream nor hadr supplies.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Tools {
    /// Closes each server when its site's lease has ended.
    pub(crate) lease_agent: bool,
    /// Detects the loss of a site, and runs the failover without waiting for a person.
    pub(crate) failover_controller: bool,
}

impl Tools {
    pub(crate) const ALL: Tools = Tools { lease_agent: true, failover_controller: true };

    /// Each way to have more tools, with the fields of the estate that it sets. The smallest come
    /// first.
    pub(crate) fn additions(self) -> Vec<(Tools, Vec<&'static str>)> {
        let agent = (Tools { lease_agent: true, ..self }, vec!["lease_agent"]);
        let controller = (Tools { failover_controller: true, ..self }, vec!["failover_controller"]);
        match (self.lease_agent, self.failover_controller) {
            (true, true) => Vec::new(),
            (true, false) => vec![controller],
            (false, true) => vec![agent],
            (false, false) => {
                let both = (Tools::ALL, [&agent.1[..], &controller.1].concat());
                vec![agent, controller, both]
            }
        }
    }
}
