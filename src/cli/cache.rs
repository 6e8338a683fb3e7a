//! Opens the run cache that the flags and the environment select.

use std::env::var_os;
use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use etcetera::base_strategy::{BaseStrategy, choose_native_strategy};
use hadr_core::engine::config::parse_bytes;
use hadr_core::model::Registry;
use hadr_report::versions::model_versions;
use hadr_runner::run_cache::RunCache;

use super::Failure;
use super::common::print_stderr;
use crate::cache::DiskCache;

const DEFAULT_BYTES: u64 = 1 << 30;

#[derive(Args)]
pub(super) struct CacheArgs {
    /// Simulate every run, without reading or writing the run cache
    ///
    /// The cache is in $HADR_CACHE_DIR, or else in hadr/ in your cache folder. $HADR_CACHE_SIZE
    /// limits its size (default: 1G).
    #[arg(long, help_heading = "Reproduction")]
    no_cache: bool,

    /// Has no store until [`Self::open`], which `hadr replay` never calls.
    #[arg(skip)]
    pub(super) runs: RunCache,
}

impl CacheArgs {
    pub(super) fn open(&mut self, registry: &Registry) -> Result<Option<Arc<DiskCache>>, Failure> {
        // A custom system may run an external program, and mutations are chosen at run time.
        let is_standard =
            model_versions(registry) == model_versions(&hadr_integrations::registry());
        if self.no_cache || !is_standard || hadr_core::mutations::ENABLED {
            return Ok(None);
        }
        let bytes_max = size_limit()?;
        let folder = folder().filter(|_| 0 < bytes_max);
        let disk = folder.and_then(|path| DiskCache::open(path, bytes_max, registry)).map(Arc::new);
        Ok(disk.inspect(|disk| self.runs = RunCache::new(disk.clone())))
    }
}

/// Says whether results were reused or could not be stored.
pub(super) fn report(cache: &DiskCache) {
    if let (true, has_simulated) = cache.activity() {
        let share = if has_simulated { "some" } else { "all" };
        print_stderr(&format!("note: {share} runs came from the cache; --no-cache simulates them"));
    }
    if let Some(error) = cache.write_error() {
        print_stderr(&format!("note: runs were not cached: {error}; set HADR_CACHE_DIR"));
    }
}

fn size_limit() -> Result<u64, Failure> {
    let Some(text) = var_os("HADR_CACHE_SIZE").filter(|text| !text.is_empty()) else {
        return Ok(DEFAULT_BYTES);
    };
    let text = text.to_string_lossy();
    let lower = text.trim().to_ascii_lowercase();
    let size = lower.strip_suffix("ib").or(lower.strip_suffix('b')).unwrap_or(&lower);
    parse_bytes(size).map_err(|_| {
        let expected = "expected a whole size such as 500M or 2G, or 0 for no cache";
        Failure::BadInput(format!("HADR_CACHE_SIZE: {expected}, found {text:?}"))
    })
}

fn folder() -> Option<PathBuf> {
    let path = |name| var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    // `XDG_CACHE_HOME` also applies on macOS, and to a container's user without a home folder.
    let xdg = path("XDG_CACHE_HOME").filter(|folder| folder.is_absolute());
    let caches = xdg.or_else(|| Some(choose_native_strategy().ok()?.cache_dir()));
    path("HADR_CACHE_DIR").or(caches.map(|caches| caches.join("hadr")))
}
