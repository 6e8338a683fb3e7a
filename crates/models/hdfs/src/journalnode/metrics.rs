//! The metrics of each journal. Upstream: Hadoop `JournalMetrics`.

use hadr_core::engine::meters::Meters;
use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};
use hadr_core::history::ResourceName;

use super::loaded_journal::LoadedJournal;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::{Answer, Call, Refusal, Reply, TxId};

const JOURNAL: &str = "JournalNode/Journal";

const SYNCS: &str = "syncs";
const WRITTEN_AT: &str = "written at";
const SERVED: &str = "edits served";
const SERVED_BYTES: &str = "bytes served";
const EMPTY: &str = "empty responses";
const MISSES: &str = "cache misses";
/// What the current call adds to `WRITTEN` if it succeeds.
const WRITING: [&str; 4] = ["new batches", "new edits", "new bytes", "new lagging batches"];
const WRITTEN: [&str; 4] = ["batches", "edits", "bytes", "lagging batches"];
const PERCENTILES: [(usize, &str); 5] = [
    (50, "Syncs60s50thPercentileLatencyMicros"),
    (75, "Syncs60s75thPercentileLatencyMicros"),
    (90, "Syncs60s90thPercentileLatencyMicros"),
    (95, "Syncs60s95thPercentileLatencyMicros"),
    (99, "Syncs60s99thPercentileLatencyMicros"),
];

#[cold]
pub(super) fn on_call(meters: &mut Meters, journal: ResourceName, call: &Call<Edit>) {
    if let Call::Journal { info, edits, bytes, .. } = call
        && let Some(last) = edits.last()
    {
        let is_lagging = Some(TxId(last.txid)) <= info.committed;
        let amounts = [1, edits.len() as u64, *bytes, is_lagging.into()];
        for (name, amount) in WRITING.into_iter().zip(amounts) {
            meters.set((name, journal.0.into()), amount);
        }
        meters.time((SYNCS, journal.0.into()), Some(last.txid));
    }
}

#[cold]
pub(super) fn on_reply(meters: &mut Meters, journal: ResourceName, reply: &Reply<Edit>) {
    let key = |name| (name, u64::from(journal.0));
    meters.time(key(SYNCS), None);
    for (writing, written) in WRITING.into_iter().zip(WRITTEN) {
        let amount = meters.set(key(writing), 0);
        if reply.is_ok() && 0 < amount {
            meters.add(key(written), amount);
            meters.set(key(WRITTEN_AT), meters.wall_ms());
        }
    }
    if let Ok(Answer::Edits { edits }) = reply {
        meters.add(key(SERVED), edits.len() as u64);
        meters.add(key(SERVED_BYTES), edits.iter().map(|edit| u64::from(edit.bytes())).sum());
        meters.add(key(EMPTY), edits.is_empty().into());
    }
    meters.add(key(MISSES), matches!(reply, Err(Refusal::CacheMiss)).into());
}

impl LoadedJournal {
    pub(super) fn scrape(&self, scrape: &mut Scrape) {
        let (meters, journal, id) = (scrape.meters(), &self.journal, self.storage.resource.0);
        let get = |name| meters.get((name, id.into()));
        let label = ("journal", LabelValue::Resource(id));
        let [batches, edits, bytes, lagging] = WRITTEN.map(get);
        let last = journal.highest().0;
        let lag = journal.committed().map_or(0, |committed| committed.0.saturating_sub(last));
        let syncs = meters.last_minute_us((SYNCS, id.into()));
        for (percent, name) in PERCENTILES {
            let rank = (syncs.len() * percent).div_ceil(100).saturating_sub(1);
            let metric = Metric::gauge(JOURNAL, name, "Sync time over the last minute");
            scrape.add_labelled(metric, label.clone(), syncs.get(rank).copied().unwrap_or(0));
        }
        let samples = [
            (
                Metric::gauge(JOURNAL, "Syncs60sNumOps", "Syncs in the last minute"),
                syncs.len() as u64,
            ),
            (Metric::counter(JOURNAL, "BatchesWritten", "Batches written"), batches),
            (Metric::counter(JOURNAL, "TxnsWritten", "Edits written"), edits),
            (Metric::counter(JOURNAL, "BytesWritten", "Bytes written"), bytes),
            (
                Metric::counter(JOURNAL, "BatchesWrittenWhileLagging", "Batches written late"),
                lagging,
            ),
            (
                Metric::gauge(JOURNAL, "LastWriterEpoch", "The epoch of the last writer"),
                journal.last_writer().0,
            ),
            (
                Metric::gauge(JOURNAL, "LastPromisedEpoch", "Writers of lower epochs are fenced")
                    .plotted(),
                journal.promised().0,
            ),
            (Metric::gauge(JOURNAL, "LastWrittenTxId", "The last edit stored"), last),
            (Metric::gauge(JOURNAL, "CurrentLagTxns", "Committed edits that it lacks"), lag),
            (
                Metric::gauge(JOURNAL, "LastJournalTimestamp", "The last write, in ms"),
                get(WRITTEN_AT),
            ),
            (
                Metric::counter(JOURNAL, "TxnsServedViaRpc", "Edits read from the cache"),
                get(SERVED),
            ),
            (
                Metric::counter(JOURNAL, "BytesServedViaRpc", "Bytes read from the cache"),
                get(SERVED_BYTES),
            ),
            (Metric::counter(JOURNAL, "RpcEmptyResponses", "Reads that found no edit"), get(EMPTY)),
            (
                Metric::counter(JOURNAL, "RpcRequestCacheMissAmountNumMisses", "Cache misses"),
                get(MISSES),
            ),
        ];
        scrape.add_all(Some(label), &samples);
    }
}
