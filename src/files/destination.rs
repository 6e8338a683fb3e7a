//! Finds where the data that is written to a path ends up.

use std::path::{Component, Path, PathBuf};

/// Linux's limit, which also ends a loop.
const LINKS_MAX: usize = 40;

/// The path, and then the target of each symbolic link.
fn links(path: &Path) -> impl Iterator<Item = PathBuf> {
    let target = |link: &PathBuf| Some(link.parent()?.join(link.read_link().ok()?));
    std::iter::successors(Some(path.to_path_buf()), target).take(LINKS_MAX)
}

/// Whether the path names an open file descriptor, which may be redirected to a log with content.
pub(super) fn is_descriptor(path: &Path) -> bool {
    let is_any = |path: &Path, names: [&str; 2]| names.map(Path::new).contains(&path);
    links(path).any(|path| {
        is_any(&path, ["/dev/stdout", "/dev/stderr"])
            || path.parent().is_some_and(|folder| is_any(folder, ["/dev/fd", "/proc/self/fd"]))
    })
}

/// Whether writing replaces nothing: the path is a descriptor, a device or a pipe.
pub(crate) fn is_stream(path: &Path) -> bool {
    is_descriptor(path) || path.metadata().is_ok_and(|found| !found.is_file() && !found.is_dir())
}

/// The canonical form of a path that may not exist yet. Links are followed before `..` is applied,
/// as the kernel does, so cleaning the text of the path would give another file.
pub(crate) fn resolved(path: &Path) -> PathBuf {
    resolve(&std::path::absolute(path).unwrap_or_else(|_| path.into()), &mut { LINKS_MAX })
}

fn resolve(path: &Path, links_left: &mut usize) -> PathBuf {
    let mut result = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            result.pop();
        } else if let Some(target) = result.join(part).read_link().ok().filter(|_| 0 < *links_left)
        {
            *links_left -= 1;
            result = resolve(&result.join(target), links_left);
        } else {
            result.push(part);
        }
    }
    result
}
