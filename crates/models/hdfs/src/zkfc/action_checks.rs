//! Checks that a ZKFC fences and promotes only with the lock, and promotes only after fencing.
//!
//! A session keeps its lock here until the ZKFC closes it. It can expire unnoticed at any time, and
//! no release prevents a promotion after that (HADOOP-8217).

use hadr_core::protocol::action_check::{Checked, require};
use hadr_elector::{Code, Contents, Effect, Input};

use crate::invariants;

/// What the current session has established about the breadcrumb znode.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Breadcrumb {
    #[default]
    Unknown,
    Reading,
    Unfenced(Contents),
    /// It is absent, or the NameNode in it has been fenced.
    Replaceable,
    Writing,
    Own,
}

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    has_lock: bool,
    breadcrumb: Breadcrumb,
    /// A promotion was requested, and no demotion has succeeded since.
    may_be_active: bool,
}

#[expect(clippy::wildcard_enum_match_arm, reason = "other steps need no justification")]
impl ActionChecks {
    /// ZooKeeper has confirmed that the current session owns the lock.
    pub(super) const fn on_lock_granted(&mut self) {
        self.has_lock = true;
    }

    /// The NameNode that is yet to be fenced.
    pub(super) const fn unfenced(&self) -> Option<Contents> {
        if let Breadcrumb::Unfenced(node) = self.breadcrumb { Some(node) } else { None }
    }

    pub(super) const fn on_fenced(&mut self) {
        self.breadcrumb = Breadcrumb::Replaceable;
    }

    pub(super) const fn on_demoted(&mut self) {
        self.may_be_active = false;
    }

    pub(super) fn on_input(&mut self, input: Input, own: Contents) {
        self.breadcrumb = match (self.breadcrumb, input) {
            (Breadcrumb::Reading, Input::Read(Ok(found))) if found.data == own => Breadcrumb::Own,
            (Breadcrumb::Reading, Input::Read(Ok(found))) => Breadcrumb::Unfenced(found.data),
            (Breadcrumb::Reading, Input::Read(Err(Code::NoNode)))
            | (Breadcrumb::Writing, Input::Written(Err(_))) => Breadcrumb::Replaceable,
            (Breadcrumb::Reading, Input::Read(Err(_))) => Breadcrumb::Unknown,
            (Breadcrumb::Writing, Input::Written(Ok(()))) => Breadcrumb::Own,
            (unchanged, _) => unchanged,
        };
    }

    pub(super) fn on_effect(&mut self, effect: Effect) -> Checked {
        match effect {
            Effect::Connect | Effect::Close => {
                (self.has_lock, self.breadcrumb) = (false, Breadcrumb::Unknown);
            }
            Effect::ReadBreadcrumb => self.breadcrumb = Breadcrumb::Reading,
            Effect::FenceOldActive(node) => {
                require(invariants::ZKFC_ACTS_WITH_LOCK, self.has_lock)?;
                require(invariants::ZKFC_FENCES_BEFORE_PROMOTION, self.unfenced() == Some(node))?;
            }
            Effect::CreateBreadcrumb(_) | Effect::SetBreadcrumb { .. } => {
                let before = std::mem::replace(&mut self.breadcrumb, Breadcrumb::Writing);
                require(invariants::ZKFC_ACTS_WITH_LOCK, self.has_lock)?;
                require(
                    invariants::ZKFC_FENCES_BEFORE_PROMOTION,
                    matches!(before, Breadcrumb::Replaceable | Breadcrumb::Own),
                )?;
            }
            Effect::DeleteBreadcrumb { .. } => {
                let is_own = self.breadcrumb == Breadcrumb::Own;
                require(invariants::ZKFC_KEEPS_BREADCRUMB, is_own && !self.may_be_active)?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks a `transitionToActive` request.
    pub(super) fn on_promotion(&mut self) -> Checked {
        self.may_be_active = true;
        require(invariants::ZKFC_ACTS_WITH_LOCK, self.has_lock)?;
        require(invariants::ZKFC_FENCES_BEFORE_PROMOTION, self.unfenced().is_none())?;
        require(invariants::ZKFC_KEEPS_BREADCRUMB, self.breadcrumb == Breadcrumb::Own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn promotion_needs_lock_fencing_and_breadcrumb() -> Checked {
        let (own, other, version) = (Contents(1), Contents(2), 0);
        let write = Effect::SetBreadcrumb { data: own, version };
        let mut checks = ActionChecks::default();
        assert_eq!(checks.on_promotion(), Err(invariants::ZKFC_ACTS_WITH_LOCK));
        checks.on_lock_granted();
        checks.on_effect(Effect::ReadBreadcrumb)?;
        checks.on_input(Input::Read(Ok(hadr_elector::Breadcrumb { data: other, version })), own);
        assert_eq!(checks.on_promotion(), Err(invariants::ZKFC_FENCES_BEFORE_PROMOTION));
        assert_eq!(checks.clone().on_effect(write), Err(invariants::ZKFC_FENCES_BEFORE_PROMOTION));
        assert_eq!(
            checks.on_effect(Effect::FenceOldActive(own)),
            Err(invariants::ZKFC_FENCES_BEFORE_PROMOTION)
        );
        checks.on_fenced();
        checks.on_effect(write)?;
        assert_eq!(checks.on_promotion(), Err(invariants::ZKFC_KEEPS_BREADCRUMB));
        checks.on_input(Input::Written(Ok(())), own);
        checks.on_promotion()?;

        assert_eq!(
            checks.on_effect(Effect::DeleteBreadcrumb { version }),
            Err(invariants::ZKFC_KEEPS_BREADCRUMB)
        );
        checks.on_demoted();
        checks.on_effect(Effect::DeleteBreadcrumb { version })?;
        checks.on_effect(Effect::Close)?;
        assert_eq!(checks.on_promotion(), Err(invariants::ZKFC_ACTS_WITH_LOCK));
        Ok(())
    }
}
