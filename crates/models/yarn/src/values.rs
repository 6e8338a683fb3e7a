//! The types of configuration values that only YARN has.

use hadr_core::engine::config::{Millionths, Unit, Value};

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

/// A percentage, which may have decimals.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Percent(Millionths);

impl Percent {
    pub(crate) const fn whole(percent: u32) -> Percent {
        Percent(Millionths(percent * 1_000_000))
    }

    pub(crate) fn is_exceeded(self, part: u64, total: u64) -> bool {
        u128::from(total) * u128::from(self.0.0) < u128::from(part) * 100_000_000
    }
}

impl Value for Percent {
    type Out = Percent;
    const EXPECTED: &'static str = "a percentage such as 90.0";

    fn parse(text: &str, unit: Unit) -> Result<Percent, String> {
        let percent = Millionths::parse(text, unit).ok().filter(|_| !text.trim().is_empty());
        percent.map(Percent).ok_or_else(|| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> Percent {
        self
    }

    fn print(self, unit: Unit) -> String {
        self.0.print(unit)
    }
}

/// The port of a `HOST[:PORT]` address. It is 0 if the kernel chooses it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodePort(pub(crate) u16);

impl Value for NodePort {
    type Out = u16;
    const EXPECTED: &'static str = "an address such as 0.0.0.0:8041";

    fn parse(text: &str, _unit: Unit) -> Result<u16, String> {
        // An IPv6 address has colons of its own, inside brackets.
        let after_host = text.trim().rsplit(']').next().unwrap_or_default();
        let Some((_, port)) = after_host.rsplit_once(':') else { return Ok(0) };
        port.parse().map_err(|_| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> u16 {
        self.0
    }

    fn print(self, _unit: Unit) -> String {
        format!("0.0.0.0:{}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_the_port_of_an_address() {
        for (text, port) in [
            ("0.0.0.0:8041", Some(8_041)),
            ("${yarn.nodemanager.hostname}:45454", Some(45_454)),
            ("[::]:45454", Some(45_454)),
            ("worker1:0", Some(0)),
            ("worker1", Some(0)),
            ("[::]", Some(0)),
            ("worker1:65536", None),
            ("worker1:http", None),
        ] {
            assert_eq!(NodePort::parse(text, Unit::Plain).ok(), port, "{text}");
        }
    }
}
