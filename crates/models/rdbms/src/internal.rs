//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::process::Tag;

pub use crate::copies::copy_specs;

/// The timer with which an agent in front of a server starts a promotion that it has held back.
pub const DELAYED_PROMOTION: Tag = Tag::new(crate::server::PROMOTE);

/// The timer with which such an agent makes a primary read-only. Other servers ignore it.
pub const DEMOTION: Tag = Tag::new(crate::server::DEMOTE);
