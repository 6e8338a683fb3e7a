//! Reads an estate, and the prices and configuration that it names.

use hadr_assess::cluster_settings;
use hadr_check::Design;
use hadr_core::model::Registry;
use hadr_plan::estate::{Configuration, Estate, EstateFile, Reference};
use hadr_scenario::Vocabulary;
use hadr_scenario::redact::redact_setting;
use hadr_scenario::syntax::source::{FILE_BYTES_MAX, read_text, resolve_path};

use crate::Error;
use crate::cluster_input::{ClusterInput, inspect};
use crate::compare::spec::load_prices;
use crate::files::Disk;

const EXAMPLE: &str = include_str!("retailer.toml");
/// The name of the bundled example in messages.
pub(crate) const EXAMPLE_NAME: &str = "bundled example";

/// `None` reads the bundled example.
pub(crate) fn read_file(path: Option<&str>) -> Result<EstateFile, Error> {
    let text = path.map(|path| read_text(path, &Disk, FILE_BYTES_MAX)).transpose()?;
    Ok(EstateFile::read(path.unwrap_or(EXAMPLE_NAME), text.as_deref().unwrap_or(EXAMPLE))?)
}

pub(super) fn read_estate(path: Option<&str>, registry: &Registry) -> Result<Estate, Error> {
    let file = read_file(path)?;
    let resolve = |reference: &Reference| resolve_path(path.unwrap_or_default(), &reference.path);
    let prices = match &file.prices {
        None => load_prices(None, registry)?,
        Some(named) if named.path == "cloud" => load_prices(Some("cloud"), registry)?,
        Some(named) => load_prices(Some(&resolve(named)), registry)
            .map_err(|error| named.error(error.to_string()))?,
    };
    let configuration = file
        .config
        .as_ref()
        .map(|named| configuration(resolve(named), registry).map_err(|reason| named.error(reason)));
    Ok(file.clone().complete(prices, configuration.transpose()?.unwrap_or_default()))
}

fn configuration(path: String, registry: &Registry) -> Result<Configuration, String> {
    let input = ClusterInput { paths: vec![path], ..ClusterInput::default() };
    let words = &Vocabulary::of(registry);
    let found =
        inspect(&input, &[], Vocabulary::of(registry)).map_err(|error| error.to_string())?;
    let (scenario, said) = &found.source.load(&[]).map_err(|error| error.to_string())?;
    let (said, origin) = found.source.as_written(scenario, said.clone());
    let mut own = cluster_settings::configuration(&Design { scenario, said: &said, words, origin });

    // The plan's scenarios are written out. An ACL would lock out a client without its secret.
    own.settings
        .retain(|it| redact_setting(&it.key, &it.value) == it.value && !it.key.ends_with(".acl"));
    Ok(own)
}
