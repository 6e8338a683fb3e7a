//! Writes the folder `build/` of a plan, without replacing a file that the user has edited.
//!
//! Some of its formats allow no comment, so its files carry no stamp. A list of checksums says
//! which are still as hadr wrote them.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use hadr_core::engine::digest::hash;
use hadr_deploy::FOLDER;

use super::{guard, replace};
use crate::Error;

/// Hidden, so that `hadr check` skips it.
const CHECKSUMS: &str = ".checksums";
/// The ending of the new version of an edited file.
const NEW: &str = ".new";

fn checksum(content: &[u8]) -> String {
    format!("{:016x}", hash(content))
}

pub(crate) fn contains(name: &str) -> bool {
    Path::new(name).starts_with(FOLDER)
}

/// The checksum of what the last plan gave to each file, by its path within the output folder.
fn recorded(out: &Path) -> BTreeMap<String, String> {
    let list = Some(out.join(FOLDER).join(CHECKSUMS)).filter(|path| path.is_file());
    let list = list.and_then(|path| std::fs::read(path).ok()).unwrap_or_default();
    // An edited list must not make hadr remove a file elsewhere.
    let is_inside = |name: &str| {
        contains(name) && Path::new(name).components().all(|it| matches!(it, Component::Normal(_)))
    };
    let text = String::from_utf8_lossy(&list);
    let rows = text.lines().filter_map(|line| line.split_once(' ')).filter(|row| is_inside(row.1));
    rows.map(|(checksum, name)| (name.to_owned(), checksum.to_owned())).collect()
}

/// The checksum of a regular file. A link is the user's, whatever it points to.
fn found_at(path: &Path) -> Option<String> {
    path.symlink_metadata().ok().filter(std::fs::Metadata::is_file)?;
    std::fs::read(path).ok().map(|content| checksum(&content))
}

/// The files that the next plan may replace or remove.
pub(crate) fn unedited(out: &Path) -> Vec<PathBuf> {
    let files = recorded(out).into_iter().map(|(name, checksum)| (out.join(name), checksum));
    files.filter(|(path, sum)| found_at(path).as_ref() == Some(sum)).map(|row| row.0).collect()
}

/// Writes `files`, and removes the unedited files of the last plan that this one lacks. Returns
/// the edited files that it kept although the plan changes them. The `others` are written in the
/// same step, so that a failure leaves no runbook beside the files of another plan.
pub(crate) fn write(
    out: &Path,
    files: &[(String, String)],
    others: &[(PathBuf, String)],
) -> Result<Vec<PathBuf>, Error> {
    for (path, _) in others {
        guard::check_replace(path, None).map_err(Error::InvalidInput)?;
    }
    let earlier = recorded(out);
    let mut stale = unedited(out);
    let is_free = |name: &str, text: &str| {
        let path = out.join(name);
        let found = found_at(&path);
        let is_own = found.is_some()
            && (found.as_ref() == earlier.get(name) || found == Some(checksum(text.as_bytes())));
        is_own || path.symlink_metadata().is_err() || guard::is_forced()
    };

    let mut written: Vec<(PathBuf, &str)> = Vec::new();
    let mut kept = Vec::new();
    let mut list = String::new();
    let mut record = |name: &str, text: &str| {
        list.push_str(&format!("{} {name}\n", checksum(text.as_bytes())));
    };
    for (name, text) in files {
        record(name, text);
        if is_free(name, text) {
            written.push((out.join(name), text));
            continue;
        }
        // The user needs the new version only if it differs from the one that they edited, and
        // until they have merged and deleted it.
        let new_name = format!("{name}{NEW}");
        let is_changed = earlier.get(name) != Some(&checksum(text.as_bytes()));
        if is_changed || out.join(&new_name).exists() {
            kept.push(out.join(name));
            if is_free(&new_name, text) {
                record(&new_name, text);
                written.push((out.join(new_name), text));
            }
        }
    }
    let list_path = out.join(FOLDER).join(CHECKSUMS);
    match files.is_empty() {
        true => stale.extend((!earlier.is_empty()).then_some(list_path)),
        false => written.push((list_path, &list)),
    }

    written.extend(others.iter().map(|(path, text)| (path.clone(), text.as_str())));
    replace(&written)?;
    for (path, _) in written.iter().filter(|(_, text)| text.starts_with("#!")) {
        make_executable(path).map_err(|error| Error::write(path, error))?;
    }
    for path in stale.iter().filter(|path| written.iter().all(|(own, _)| own != *path)) {
        let _ignored = std::fs::remove_file(path);
        // Only an empty folder can be removed.
        let folders = path.ancestors().skip(1).take_while(|folder| *folder != out);
        folders.for_each(|folder| drop(std::fs::remove_dir(folder)));
    }
    Ok(kept)
}

#[cfg(unix)]
fn make_executable(path: &Path) -> std::io::Result<()> {
    use std::os::unix::fs::PermissionsExt;
    // Whoever may read it under the user's umask may run it.
    let mode = path.metadata()?.permissions().mode();
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode | (mode & 0o444) >> 2))
}

#[cfg(not(unix))]
fn make_executable(_: &Path) -> std::io::Result<()> {
    Ok(())
}
