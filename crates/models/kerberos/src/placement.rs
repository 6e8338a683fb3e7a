//! Decides which processes get the security layer, and which files configure each.

use hadr_core::engine::config::{Config, Profile};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Process, SimDuration};
use hadr_core::model::{Placed, Population, Registry};
use hadr_hdfs::keys::security::{HTTP_POLICY, USES_TOKEN};
use hadr_hms::TokenStore;
use hadr_hms::service_keys::{METASTORE_SSL, SERVER2_SSL};

use crate::kdc_comm::Krb5Conf;
use crate::layer::{Policy, Secured, TokenRenewer, tags};
use crate::system::KDC;

const TLS_SERVERS: [&str; 5] =
    ["namenode", "secondary-namenode", "journalnode", "metastore", "hiveserver2"];
/// These forward handshakes, or use no secured interface.
const UNSECURED_FAMILIES: [&str; 6] =
    ["haproxy", "krb5", "zookeeper", "mysql", "postgresql", "kudu"];

pub(crate) fn serves_tls(placed: &Placed) -> bool {
    match placed.role.as_str() {
        "metastore" => placed.config.get(METASTORE_SSL),
        "hiveserver2" => placed.config.get(SERVER2_SSL),
        role => {
            TLS_SERVERS.contains(&role)
                && placed.config.get(HTTP_POLICY).eq_ignore_ascii_case("HTTPS_ONLY")
        }
    }
}

/// Wraps a process in the security layer if the scenario has a KDC or a TLS server.
pub fn add_security(
    process: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
    registry: &Registry,
) -> Box<dyn Process> {
    let Some((policy, krb5, renewer)) = security_of(placed, population, registry) else {
        return process;
    };
    // Building the Metastore has already reported any error.
    let tokens = TokenStore::read(placed, population, tags::TOKEN_STORE).ok().flatten();
    Box::new(Secured::new(process, policy, krb5, renewer, tokens))
}

/// The KDCs that a process asks and the lifetime of its tickets, if it uses Kerberos.
pub fn realm_of<'a>(
    placed: &Placed,
    population: &'a Population,
    registry: &Registry,
) -> Option<(Vec<&'a Placed>, SimDuration)> {
    let (policy, krb5, _) = security_of(placed, population, registry)?;
    let kdcs = krb5.kdcs.iter().filter_map(|kdc| population.of_process(*kdc));
    policy.uses_kerberos().then(|| (kdcs.collect(), krb5.lifetime))
}

/// The servers that a process calls on a timer: for log rolls, journal syncs, checkpoints and
/// copies.
fn periodic_peers(placed: &Placed, population: &Population) -> Vec<ProcessId> {
    let roles: &[&str] = match placed.role.as_str() {
        "namenode" => &["namenode", "journalnode", "secondary-namenode"],
        "journalnode" => &["journalnode"],
        "fsimage-backup" => &["namenode", "journalnode"],
        "secondary-namenode" | "distcp" | "snapshot-policy" => &["namenode"],
        "hive-repl" | "hive-compactor" => &["metastore"],
        _ => &[],
    };
    roles.iter().flat_map(|role| population.of_role(role)).map(|peer| peer.process).collect()
}

fn security_of(
    placed: &Placed,
    population: &Population,
    registry: &Registry,
) -> Option<(Policy, Krb5Conf, Option<TokenRenewer>)> {
    let has_kdc = population.of_role(KDC).next().is_some();
    if !has_kdc && !TLS_SERVERS.iter().flat_map(|role| population.of_role(role)).any(serves_tls) {
        return None;
    }
    let family_of =
        |placed: &Placed| registry.role(&placed.built_by).map_or("", |role| role.family);
    if UNSECURED_FAMILIES.contains(&family_of(placed)) {
        return None;
    }
    // A process reads the files of another family as the nearest member of that family does.
    let config_of = |family: &str| {
        let members =
            || [placed].into_iter().chain(population.all()).filter(|one| family_of(one) == family);
        let nearest = members().find(|one| one.group == placed.group).or_else(|| members().next());
        nearest.map_or_else(|| Config::defaults(Profile("")), |one| one.config.clone())
    };
    let group = placed.group.as_deref();
    let hadoop = config_of("hadoop").scoped(group, Some(&placed.name));
    let krb5 = Krb5Conf::read(&config_of("krb5"), placed, population);
    let mut policy = Policy::read(placed, &hadoop, &config_of("hive"), has_kdc);
    policy.periodic_peers = periodic_peers(placed, population);
    let uses_token = policy.rpc.kerberos
        && placed.load.is_some()
        && family_of(placed) == "hadoop"
        && hadoop.get(USES_TOKEN);
    let renewer = uses_token.then(|| TokenRenewer::new(&hadoop, group, population)).flatten();
    Some((policy, krb5, renewer))
}
