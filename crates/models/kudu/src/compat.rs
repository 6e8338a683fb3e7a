//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::ctx::Ctx;

use crate::krpc::{Calls, Service};

#[doc(hidden)]
impl<S: Service> Calls<S> {
    #[deprecated(note = "use `close_idle`")]
    pub fn leave_idle(&mut self, ctx: &mut Ctx<'_>) {
        self.close_idle(ctx)
    }
}
