//! What all HTML pages share.

pub(crate) mod texts;
