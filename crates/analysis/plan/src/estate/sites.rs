//! Reads the sites of an estate, and the links to them.

use hadr_scenario::syntax::diagnostic::{Sources, SpannedError};
use hadr_scenario::syntax::tree::Node;

use super::keys::{link, site, top};
use super::table::Fields;
use super::values::{self, Read};
use super::{ExistingLink, LISTED_SITES_MAX, Site, SiteKind, names};

/// Production comes first, and then the others by distance.
pub(super) fn read(estate: Fields<'_>, sources: &Sources) -> Read<Vec<Site>> {
    let mut sites: Vec<Site> = Vec::new();
    for node in estate.tables(&top::SITE, LISTED_SITES_MAX)? {
        let table = Fields::new(node, &site::TABLE)?;
        let name = table.unique_name(&site::NAME, sites.iter().map(|site| &site.name))?;
        let id = table.optional(&site::ID)?;
        let id = id.unwrap_or_else(|| names::default_site_id(&name));
        if let Some(other) = sites.iter().find(|other| other.id == id) {
            let message = format!(
                "{name:?} and {:?} both have the ID {id:?}, and so the same buckets and racks",
                other.name
            );
            let hint = "give the newer of the two another one, with a line such as id = \"north\"";
            return Err(SpannedError::at(node.place, message).hint(hint));
        }

        sites.push(Site {
            name,
            id,
            line: sources.line_and_column(node.place).0,
            km: distance(table, sites.is_empty())?,
            kind: kind(table)?,
            provision: table.optional(&site::PROVISION)?,
            link: None,
            price_per_gbit_s: None,
        });
    }
    let Some((_, candidates)) = sites.split_first_mut() else {
        return Err(estate.no_tables(&top::SITE));
    };

    for node in estate.tables(&top::LINK, LISTED_SITES_MAX)? {
        add_link(node, candidates)?;
    }
    candidates.sort_by_key(|site| (site.km, site.name.clone()));
    Ok(sites)
}

fn distance(table: Fields<'_>, is_production: bool) -> Read<u64> {
    if !is_production {
        return table.get(&site::DISTANCE);
    }
    if table.optional(&site::DISTANCE)?.is_some_and(|km| 0 < km) {
        let message = "the first site is production, from which distances are measured";
        return Err(table.error(&site::DISTANCE, message).hint("remove its distance"));
    }
    Ok(0)
}

fn kind(table: Fields<'_>) -> Read<SiteKind> {
    match (table.get(&site::OWNED)?, table.get(&site::PROVIDER)?) {
        (false, false) => Ok(SiteKind::Candidate),
        (true, false) => Ok(SiteKind::Owned),
        (false, true) => Ok(SiteKind::Provider),
        (true, true) => {
            let error = table.error(&site::PROVIDER, "a site is either yours or a provider's");
            Err(error.hint("remove `owned` or `provider`"))
        }
    }
}

fn add_link(node: &Node, candidates: &mut [Site]) -> Read<()> {
    let table = Fields::new(node, &link::TABLE)?;
    let to = table.required_node(&link::TO)?;
    let names = candidates.iter().map(|site| site.name.as_str());
    let site = &mut candidates[values::position(to, "candidate site", names)?];
    if site.link.is_some() || site.price_per_gbit_s.is_some() {
        let error = SpannedError::at(to.place, format!("there are two links to {:?}", site.name));
        return Err(error.hint("state one, with the sum of their bandwidths"));
    }

    site.price_per_gbit_s = table.optional(&link::PRICE_PER_GBIT_S)?;
    let is_upgradable = table.get(&link::UPGRADABLE)?;
    // An entry with only a price is a quotation for a link that does not exist yet.
    let is_quotation = site.price_per_gbit_s.is_some() && is_upgradable;
    let gbit_s = match is_quotation {
        true => table.optional(&link::BANDWIDTH)?,
        false => Some(table.get(&link::BANDWIDTH)?),
    };
    site.link = gbit_s.map(|gbit_s| ExistingLink { gbit_s, is_upgradable, is_assumed: false });
    Ok(())
}
