//! The time in which any service is down. Services that fail together count once.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::ServiceMeasure;

/// The length of the union of the services' outages in one run.
///
/// An outage spans short gaps in which requests were served. The union is therefore scaled by the
/// share of outage time in which the services were unavailable.
pub(super) fn any_service_down<'a>(
    services: impl IntoIterator<Item = &'a ServiceMeasure>,
) -> SimDuration {
    let [mut longest, mut unavailable, mut spanned, mut union] = [SimDuration::ZERO; 4];
    let mut outages = Vec::new();
    for service in services.into_iter().filter(|service| !service.unavailable.is_zero()) {
        longest = longest.max(service.unavailable);
        unavailable += service.unavailable;
        outages.extend(service.outages.iter().map(|outage| (outage.from, outage.to)));
    }
    outages.sort_unstable();
    let mut covered = SimTime::START;
    for (from, to) in outages.into_iter().filter(|(from, to)| from < to) {
        spanned += to.since(from);
        union += to.max(covered).since(from.max(covered));
        covered = covered.max(to);
    }
    union.scaled(unavailable.min(spanned).as_nanos(), spanned.as_nanos().max(1)).max(longest)
}

/// The mean of `durations`, or zero if there are none.
pub(super) fn mean(durations: impl Iterator<Item = SimDuration>) -> SimDuration {
    let (sum, count) =
        durations.fold((0, 0), |(sum, count), one| (sum + u128::from(one.as_nanos()), count + 1));
    SimDuration::from_nanos(u64::try_from(sum / u128::max(count, 1)).unwrap_or(u64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_outages_count_once() {
        let down = |(from, to): (u64, u64)| {
            let mut measure = hadr_runner::sample::record().services.remove(1).measure;
            measure.outages.truncate(1);
            let outage = &mut measure.outages[0];
            [outage.from, outage.to] =
                [from, to].map(|s| SimTime::START + SimDuration::from_secs(s));
            ServiceMeasure { unavailable: SimDuration::from_secs(to - from), ..measure }
        };
        assert_eq!(any_service_down(&[(0, 3_600); 6].map(down)), SimDuration::from_secs(3_600));
        let staggered = [(0, 60), (30, 90), (40, 50), (200, 210)].map(down);
        assert_eq!(any_service_down(&staggered), SimDuration::from_secs(100));
    }
}
