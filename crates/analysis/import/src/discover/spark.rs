//! Tells Spark's list of workers from Hadoop's, which has the same name and form.

use super::Discovery;
use super::recognise::is_named;
use super::select::Candidate;
use crate::hadoop::flags::{CORE_SITE, HDFS_SITE, WORKERS};
use crate::importer::display::file_name;
use hadr_text::Phrase;

/// Whether a folder is one such as `spark/conf/`, `spark-3.5.1/conf/` or `conf/spark/`.
fn is_sparks_folder(folder: &str) -> bool {
    let mut steps = folder.rsplit('/').filter(|step| !["", "conf", "config"].contains(step));
    let rest = steps.next().and_then(|step| step.strip_prefix("spark"));
    rest.map(|rest| rest.trim_start_matches(['-', '_'])).is_some_and(|rest| {
        ["", "conf", "config"].contains(&rest) || rest.starts_with(|c: char| c.is_ascii_digit())
    })
}

impl Discovery {
    /// Removes the lists that were found among Spark's files.
    pub(super) fn skip_spark_workers(&mut self, candidates: &mut Vec<Candidate>) {
        let is_near_spark = |list: &Candidate| {
            let siblings = self.skipped.iter().filter_map(|it| it.path.strip_prefix(list.folder()));
            let mut siblings = siblings.filter(|name| *name == file_name(name));
            is_named(&list.path, &["spark"])
                || is_sparks_folder(list.folder())
                || siblings
                    .any(|it| it.starts_with("spark-env") || it.starts_with("spark-defaults"))
        };
        let lists = || candidates.iter().filter(|file| file.flag == WORKERS);
        let has_other_list = lists().any(|list| !is_near_spark(list));
        // One folder may hold the settings of both, and its list then serves both.
        let is_shared = |list: &Candidate| {
            let mut sites =
                candidates.iter().filter(|it| [CORE_SITE, HDFS_SITE].contains(&it.flag));
            !has_other_list
                && !is_sparks_folder(list.folder())
                && sites.any(|site| site.folder() == list.folder())
        };
        // The only site files may be in a folder that is merely named after Spark.
        let holds_all_sites = |list: &Candidate| {
            let sites = Vec::from_iter(candidates.iter().filter(|it| it.flag == HDFS_SITE));
            !sites.is_empty() && sites.iter().all(|site| site.folder() == list.folder())
        };
        let is_hadoops = |it: &Candidate| is_shared(it) || !has_other_list && holds_all_sites(it);
        let foreign = lists().filter(|it| !it.is_given && is_near_spark(it) && !is_hadoops(it));
        for path in Vec::from_iter(foreign.map(|list| list.path.clone())) {
            candidates.retain(|file| file.path != path);
            self.skip(
                &path,
                Phrase::new(
                    "it lists Spark's workers; pass it with --workers if it is Hadoop's",
                    "它列出的是 Spark 的工作节点；若是 Hadoop 的，请用 --workers 传入",
                ),
            );
        }
    }
}
