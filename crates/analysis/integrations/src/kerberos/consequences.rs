//! The delayed consequences of faults in Kerberos.

use hadr_core::model::Placed;
use hadr_faults::Kind;
use hadr_hdfs::keys::security::{TOKEN_RENEW_INTERVAL, USES_TOKEN};
use hadr_kerberos::{keys, realm_of};
use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{TREND_MAX, latest};
use crate::hdfs::consequences::actives;

/// The roles that authenticate to others on behalf of clients.
const CALLERS: [&str; 6] =
    ["router", "metastore", "hiveserver2", "catalogd", "impalad", "hbase-regionserver"];

fn principals<'a>(now: &Situation<'a>) -> Vec<&'a Placed> {
    if now.population.of_role("kdc").next().is_none() {
        return Vec::new();
    }

    let all = now.population.all().iter();
    let callers = all.filter(|one| one.load.is_some() || CALLERS.contains(&one.role.as_str()));
    callers.chain(actives(now)).filter(|one| now.is_exposed(one)).collect()
}

/// The difference between two hosts' clocks, or between their rates.
fn difference(now: &Situation<'_>, pair: [&Placed; 2], error: fn(&Kind) -> i64) -> u64 {
    let [one, other] = pair.map(|of| now.faults_on(of).map(error).fold(0, i64::saturating_add));
    one.abs_diff(other)
}

const fn jump_ns(kind: &Kind) -> i64 {
    if let Kind::ClockJump { by_ns } = kind { *by_ns } else { 0 }
}

fn drift_ppm(kind: &Kind) -> i64 {
    if let Kind::ClockDrift { ppm } = kind { i64::from(*ppm) } else { 0 }
}

/// Cached tickets hide the loss of every KDC. A token that was renewed with the last ticket hides
/// it for another renewal interval.
pub(crate) fn ticket_expiry(now: &Situation<'_>) -> Option<Consequence> {
    let delays = principals(now).into_iter().filter_map(|user| {
        let (kdcs, lifetime) = realm_of(user, now.population, now.registry)?;
        let issues = |kdc: &Placed| {
            let skew = kdc.config.get(keys::CLOCKSKEW);
            now.reaches(user, kdc) && difference(now, [user, kdc], jump_ns) <= skew.as_nanos()
        };
        let has_token = user.role == "hdfs-client" && user.config.get(USES_TOKEN);
        let token = has_token.then(|| user.config.get(TOKEN_RENEW_INTERVAL));
        (!kdcs.into_iter().any(issues)).then(|| lifetime + token.unwrap_or_default())
    });
    latest(delays, "the expiry of Kerberos tickets that no KDC can renew")
}

pub(crate) fn drift_beyond_skew(now: &Situation<'_>) -> Option<Consequence> {
    let delays = principals(now).into_iter().filter_map(|user| {
        let (kdcs, lifetime) = realm_of(user, now.population, now.registry)?;
        let kdc = kdcs.into_iter().find(|kdc| now.reaches(user, kdc))?;
        let ppm = Some(difference(now, [user, kdc], drift_ppm)).filter(|ppm| *ppm != 0)?;
        let delay = kdc.config.get(keys::CLOCKSKEW).scaled(1_000_000, ppm);
        (delay <= TREND_MAX).then(|| delay + lifetime)
    });
    latest(delays, "a Kerberos login with a clock that has drifted beyond clockskew")
}
