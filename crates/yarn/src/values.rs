//! The types of configuration values that only YARN has.

use hadr_core::engine::config::{Unit, Value};

/// Unset if the text is empty or upstream's `-1`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Optional<T>(pub(crate) Option<T>);

impl<T: Value> Value for Optional<T> {
    type Out = Option<T::Out>;
    const EXPECTED: &'static str = T::EXPECTED;

    fn is_zero(value: &Self::Out) -> bool {
        value.as_ref().is_some_and(T::is_zero)
    }

    fn parse(text: &str, unit: Unit) -> Result<Self::Out, String> {
        if matches!(text.trim(), "" | "-1") { Ok(None) } else { T::parse(text, unit).map(Some) }
    }

    fn out(self) -> Self::Out {
        self.0.map(T::out)
    }

    fn print(self, unit: Unit) -> String {
        self.0.map(|value| value.print(unit)).unwrap_or_default()
    }
}

/// An implementation of `RMStateStore`. The package name is optional.
#[derive(Clone, Copy, Debug)]
pub(crate) enum StoreClass {
    ZooKeeper,
    FileSystem,
    Leveldb,
    Memory,
    Null,
}

impl StoreClass {
    const fn name(self) -> &'static str {
        match self {
            StoreClass::ZooKeeper => "ZKRMStateStore",
            StoreClass::FileSystem => "FileSystemRMStateStore",
            StoreClass::Leveldb => "LeveldbRMStateStore",
            StoreClass::Memory => "MemoryRMStateStore",
            StoreClass::Null => "NullRMStateStore",
        }
    }
}

impl Value for StoreClass {
    type Out = StoreClass;
    const EXPECTED: &'static str = "the class of a state store";

    fn parse(text: &str, _unit: Unit) -> Result<StoreClass, String> {
        let all = [Self::ZooKeeper, Self::FileSystem, Self::Leveldb, Self::Memory, Self::Null];
        let name = text.trim().rsplit('.').next().unwrap_or_default();
        let found = all.into_iter().find(|class| class.name() == name);
        found.ok_or_else(|| format!("expected a class such as ZKRMStateStore, found \"{name}\""))
    }

    fn out(self) -> StoreClass {
        self
    }

    fn print(self, _unit: Unit) -> String {
        format!("org.apache.hadoop.yarn.server.resourcemanager.recovery.{}", self.name())
    }
}
