//! Reconfig: the leader's answer to a request for other voters.
//!
//! Here: the reasons to refuse one, in upstream's order; the transaction.
//! Never here: how it commits (`protocols::zab`).
//! Modelled on: ZooKeeper 3.8.4 `PrepRequestProcessor#pRequest2Txn`, the incremental form.
//! Left out: a whole new list, an expected version, ACLs, `standaloneEnabled = false`.

use super::prep::{Prepared, Source};
use super::sessions::SessionTracker;
use super::types::{Code, SessionTxn, Txn};
use crate::collections::OrdSet;
use crate::mutation;
use crate::protocols::zab::rules::majority;
use crate::protocols::zab::{Sid, Views, Voters};

/// `ReconfigRequest`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reconfig {
    /// Who is to vote.
    pub joining: Voters,
    /// Who is not, unless it joins.
    pub leaving: Voters,
}

impl Reconfig {
    /// At a leader with these configurations, with which these servers are in step.
    pub fn prepare(
        self,
        source: Source,
        tracker: &mut SessionTracker,
        (views, in_step): (Views, &OrdSet<Sid>),
    ) -> Prepared {
        let session = tracker.check(source.session, source.owner).map_err(Code::from);
        let txn = match session.and_then(|()| self.voters(views, in_step)) {
            Ok(voters) => Txn::Reconfig { voters },
            Err(code) => Txn::Error { code },
        };
        Prepared::Propose(SessionTxn { session: source.session, cxid: source.cxid, txn })
    }

    fn voters(self, views: Views, in_step: &OrdSet<Sid>) -> Result<Voters, Code> {
        let voters = Voters(views.last_seen.voters.0 & !self.leaving.0 | self.joining.0);
        let (there, of) = voters.votes(in_step);
        if views.last_seen.version != views.committed.version {
            Err(Code::ReconfigInProgress)
        } else if of < 2 {
            Err(Code::BadArguments)
        } else if mutation!("zookeeper/reconfig-without-quorum", !majority(there, of), false) {
            Err(Code::NewConfigNoQuorum)
        } else {
            Ok(voters)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocols::zab::Zxid;

    #[test]
    fn one_change_at_a_time_and_only_to_voters_of_whom_most_are_there() {
        let mut views = Views::first(Voters(0b0111));
        let in_step = OrdSet::from([Sid(1), Sid(2)]);
        let asks = |joining, leaving, views| {
            Reconfig { joining: Voters(joining), leaving: Voters(leaving) }.voters(views, &in_step)
        };
        assert_eq!(asks(0b1000, 0b0100, views), Ok(Voters(0b1011)));
        assert_eq!(asks(0b1000, 0, views), Err(Code::NewConfigNoQuorum));
        assert_eq!(asks(0, 0b0110, views), Err(Code::BadArguments));
        views.last_seen.version = Zxid(7);
        assert_eq!(asks(0b1000, 0b0100, views), Err(Code::ReconfigInProgress));
    }
}
