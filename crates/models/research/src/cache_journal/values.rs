//! The value types of `redis.conf`.

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::{Unit, Value};

/// Declares an enum whose variants are written as words.
macro_rules! choice {
    ($name:ident, $expected:literal, $($variant:ident = $word:literal),+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum $name {
            $($variant),+
        }

        impl Value for $name {
            type Out = $name;
            const EXPECTED: &'static str = $expected;

            fn parse(text: &str, _unit: Unit) -> Result<$name, String> {
                match text.trim().to_ascii_lowercase().as_str() {
                    $($word => Ok($name::$variant),)+
                    _ => Err(format!("expected {}, found \"{text}\"", $expected)),
                }
            }

            fn out(self) -> $name {
                self
            }

            fn print(self, _unit: Unit) -> String {
                match self {
                    $($name::$variant => $word.into()),+
                }
            }
        }
    };
}

choice!(YesNo, "yes or no", Yes = "yes", No = "no");
choice!(Fsync, "always, everysec or no", Always = "always", EverySec = "everysec", No = "no");

/// A snapshot is due when both the time and the number of changes of any pair are reached.
#[derive(Clone, Copy, Debug)]
pub(super) struct SavePoints(pub(super) &'static str);

impl Value for SavePoints {
    type Out = Vec<(SimDuration, u64)>;
    const EXPECTED: &'static str = "pairs of seconds and changes, such as \"300 100 60 10000\"";

    fn parse(text: &str, _unit: Unit) -> Result<Self::Out, String> {
        let words = Vec::from_iter(text.split_whitespace());
        let point = |pair: &[&str]| {
            let seconds = SimDuration::from_secs(1).times(pair[0].parse().ok()?);
            Some((seconds, pair.get(1)?.parse().ok()?))
        };
        let points: Option<_> = words.chunks(2).map(point).collect();
        points.ok_or_else(|| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> Self::Out {
        Self::parse(self.0, Unit::Plain).expect("the default is valid")
    }

    fn print(self, _unit: Unit) -> String {
        self.0.into()
    }
}
