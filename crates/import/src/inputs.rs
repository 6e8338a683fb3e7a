//! The input of an import: files, identified by their command-line flags, and common options.

/// A kind of configuration file, and its flag in `hadr import` and `hadr check`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FileFlag {
    /// The flag, such as `--zoo-cfg`. It must be unique among all importers.
    pub name: &'static str,
    /// The description in `--help`.
    pub help: &'static str,
    /// Whether the flag may be given more than once.
    pub is_repeatable: bool,
}

impl FileFlag {
    /// A flag that may be given once.
    pub const fn single(name: &'static str, help: &'static str) -> FileFlag {
        FileFlag { name, help, is_repeatable: false }
    }

    /// A flag that may be given several times.
    pub const fn repeatable(name: &'static str, help: &'static str) -> FileFlag {
        FileFlag { name, help, is_repeatable: true }
    }
}

/// The files to import, for any set of importers. Paths are passed to the reader unchanged.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    files: Vec<(&'static str, String)>,
    /// `/etc/hosts`, or a topology table (`host /site/rack`).
    pub hosts: Option<String>,
    /// The Hadoop release, such as `hadoop-3.3`. Defaults to the vocabulary's first profile.
    pub profile: Option<String>,
}

impl Inputs {
    /// Adds a file for the [`FileFlag`] with this name.
    pub fn add(&mut self, flag: &'static str, path: &str) {
        self.files.push((flag, path.to_string()));
    }

    /// The paths given for `flag`, in order.
    pub fn paths(&self, flag: &FileFlag) -> Vec<&str> {
        self.files().filter(|(name, _)| *name == flag.name).map(|(_, path)| path).collect()
    }

    /// The (flag, path) pairs of the configuration files, in the order in which they were added.
    pub fn files(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.files.iter().map(|(flag, path)| (*flag, path.as_str()))
    }

    /// The pairs of [`Inputs::files`], followed by that of the hosts file.
    pub fn flags(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.files().chain(self.hosts.as_deref().map(|path| ("--hosts", path)))
    }
}
