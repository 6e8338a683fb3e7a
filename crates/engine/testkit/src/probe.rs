//! A process whose state a test can read and drive.

use std::sync::{Arc, Mutex, MutexGuard};

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Interface, Process, World};

/// A client library, or a part of a server, with the code that passes it its inputs.
pub trait Component: Send + 'static {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>);

    /// Called after every input, and after every action of the test.
    fn poll(&mut self, _ctx: &mut Ctx<'_>) {}
}

type Action<C> = Box<dyn FnOnce(&mut C, &mut Ctx<'_>) + Send>;

struct Shared<C> {
    component: C,
    action: Option<Action<C>>,
}

/// A component that runs as a process. The test shares its state, which therefore survives a
/// restart, and a world with a probe cannot be forked.
pub struct Probe<C> {
    pub id: ProcessId,
    shared: Arc<Mutex<Shared<C>>>,
}

impl<C> Clone for Probe<C> {
    fn clone(&self) -> Probe<C> {
        Probe { id: self.id, shared: Arc::clone(&self.shared) }
    }
}

impl<C: Component> Probe<C> {
    pub(crate) fn new(id: ProcessId, component: C) -> Probe<C> {
        Probe { id, shared: Arc::new(Mutex::new(Shared { component, action: None })) }
    }

    /// Accesses the component between steps.
    pub fn with<T>(&self, access: impl FnOnce(&mut C) -> T) -> T {
        access(&mut self.lock().component)
    }

    pub(crate) fn submit(&self, action: Action<C>, world: &mut World) {
        self.lock().action = Some(action);
        assert!(world.command::<RunAction>(self.id, ()), "the probe's process is not running");
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.lock().action.is_none()
    }

    fn lock(&self) -> MutexGuard<'_, Shared<C>> {
        self.shared.lock().expect("no earlier access has panicked")
    }
}

impl<C: Component> Process for Probe<C> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let Shared { component, action } = &mut *self.lock();
        if let Input::Admin(slot) = input {
            ctx.discard(slot);
            action.take().expect("the test has submitted an action")(component, ctx);
        } else {
            component.on_input(input, ctx);
        }

        component.poll(ctx);
    }
}

/// The command that makes a probe run its pending action.
struct RunAction;

impl Interface for RunAction {
    const NAME: &'static str = "RunAction";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "run"
    }

    fn bytes((): &()) -> u32 {
        0
    }
}
