//! Text that a report can show in either of its languages.

use std::fmt;

use hadr_core::engine::time::SimDuration;
use serde::{Serialize, Serializer};

/// A language of the reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    English,
    /// Simplified Chinese.
    Chinese,
}

impl Language {
    /// All supported languages.
    pub const ALL: [Language; 2] = [Language::English, Language::Chinese];

    /// The language code used by `--lang` and in the translation table.
    pub const fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::Chinese => "zh",
        }
    }
}

/// The same statement in both languages. The screen and JSON show the English one.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Phrase {
    pub english: String,
    pub chinese: String,
}

impl Phrase {
    pub fn new(english: impl Into<String>, chinese: impl Into<String>) -> Phrase {
        Phrase { english: english.into(), chinese: chinese.into() }
    }

    /// Text that is the same in both languages, such as a name.
    pub fn verbatim(text: impl Into<String>) -> Phrase {
        let text = text.into();
        Phrase::new(text.clone(), text)
    }

    /// The user's own words, such as a container's name, which Chinese sets off as code.
    pub fn quoted(words: &str) -> Phrase {
        Phrase::new(words, format!("`{words}`"))
    }

    /// A duration as [`crate::rounded`] formats it.
    pub fn rounded(duration: SimDuration) -> Phrase {
        Phrase::duration(crate::rounded(duration))
    }

    /// A duration as [`crate::exact`] formats it.
    pub fn exact(duration: SimDuration) -> Phrase {
        Phrase::duration(crate::exact(duration))
    }

    fn duration(english: String) -> Phrase {
        const UNITS: [(&str, &str); 5] =
            [(" ms", "毫秒"), (" s", "秒"), (" min", "分钟"), (" h", "小时"), (" d", "天")];
        let translate =
            |(unit, chinese)| english.strip_suffix(unit).map(|count| format!("{count} {chinese}"));
        // Zero has no unit.
        let chinese = UNITS.into_iter().find_map(translate).unwrap_or_else(|| english.clone());
        Phrase { english, chinese }
    }

    /// Joins phrases with each language's separator.
    pub fn join(parts: impl IntoIterator<Item = Phrase>, english: &str, chinese: &str) -> Phrase {
        let (in_english, in_chinese): (Vec<_>, Vec<_>) =
            parts.into_iter().map(|part| (part.english, part.chinese)).unzip();
        Phrase::new(in_english.join(english), in_chinese.join(chinese))
    }

    /// Joins phrases with commas.
    pub fn list(items: impl IntoIterator<Item = Phrase>) -> Phrase {
        Phrase::join(items, ", ", "、")
    }

    /// Applies the same change to the text in each language.
    #[must_use]
    pub fn map(&self, change: impl Fn(&str) -> String) -> Phrase {
        Phrase::new(change(&self.english), change(&self.chinese))
    }

    pub fn in_language(&self, language: Language) -> &str {
        match language {
            Language::English => &self.english,
            Language::Chinese => &self.chinese,
        }
    }
}

impl fmt::Display for Phrase {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.english.fmt(out)
    }
}

impl Serialize for Phrase {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.english.serialize(serializer)
    }
}

/// A [`Phrase`] that can be a constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StaticPhrase {
    pub english: &'static str,
    pub chinese: &'static str,
}

impl StaticPhrase {
    pub const fn new(english: &'static str, chinese: &'static str) -> StaticPhrase {
        StaticPhrase { english, chinese }
    }

    /// Text that is the same in both languages, such as the name of a product.
    pub const fn verbatim(text: &'static str) -> StaticPhrase {
        StaticPhrase::new(text, text)
    }
}

impl fmt::Display for StaticPhrase {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.english.fmt(out)
    }
}

impl Serialize for StaticPhrase {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.english.serialize(serializer)
    }
}

impl PartialEq<StaticPhrase> for Phrase {
    fn eq(&self, other: &StaticPhrase) -> bool {
        (self.english.as_str(), self.chinese.as_str()) == (other.english, other.chinese)
    }
}

impl From<StaticPhrase> for Phrase {
    fn from(text: StaticPhrase) -> Phrase {
        Phrase::new(text.english, text.chinese)
    }
}

/// Formats a [`Phrase`] from an English and a Chinese template, which capture local variables.
///
/// List the variables that are phrases after the templates, so that each template gets their text
/// in its own language: `phrase!("after {time}", "{time}后", time)`.
#[macro_export]
macro_rules! phrase {
    ($english:literal, $chinese:literal $(, $part:ident)* $(,)?) => {
        $crate::Phrase::new(
            {
                $(let $part = &$part.english;)*
                format!($english)
            },
            {
                $(let $part = &$part.chinese;)*
                format!($chinese)
            },
        )
    };
}
