//! Polls one NameNode over JMX and keeps its recent samples.

use hadr_core::engine::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent};
use hadr_core::rpc::hadoop_ipc::ConnectionKey;
use hadr_hdfs::api::jmx::{Attributes, JMX_PORT, Jmx, JmxMessage};

use super::rule::{Rule, Sample};

const SAMPLES_MAX: usize = 12;

#[derive(Clone)]
pub(super) struct Monitor {
    pub(super) namenode: ProcessId,
    pub(super) zkfc: ConnectionKey,
    pub(super) conn: Option<Conn>,
    /// The response to the current poll.
    pub(super) response: Option<Attributes>,
    samples: Vec<Sample>,
}

impl Monitor {
    pub(super) const fn new(namenode: ProcessId, zkfc: ConnectionKey) -> Monitor {
        Monitor { namenode, zkfc, conn: None, response: None, samples: Vec::new() }
    }

    /// `None` until the NameNode has answered the current poll.
    pub(super) fn risk(&self, rule: Rule) -> Option<u64> {
        self.response.map(|_| rule(&self.samples).min(100))
    }

    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) {
        match (self.conn, self.response.take()) {
            (Some(conn), Some(_)) => ctx.send::<Jmx>(conn, JmxMessage::GetAttributes),
            (unanswered, _) => {
                if let Some(conn) = unanswered {
                    ctx.log_error("a NameNode did not answer the JMX poll in time");
                    ctx.abort(conn);
                }
                self.conn = Some(ctx.connect_by_name::<Jmx>(self.namenode, JMX_PORT));
            }
        }
    }

    /// Returns the response, if the event is one.
    pub(super) fn on_connection(
        &mut self,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Attributes> {
        match event {
            ConnEvent::Connected => ctx.send::<Jmx>(self.conn?, JmxMessage::GetAttributes),
            ConnEvent::Message(slot) => {
                let JmxMessage::Response(response) = ctx.take::<Jmx>(slot) else { return None };
                self.add(Sample { at: ctx.now().monotonic, jvm: response.jvm });
                self.response = Some(response);
                return self.response;
            }
            ConnEvent::Refused
            | ConnEvent::Closed
            | ConnEvent::Reset
            | ConnEvent::TimedOut
            | ConnEvent::Unreachable => (self.conn, self.response) = (None, None),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
        None
    }

    fn add(&mut self, sample: Sample) {
        let has_restarted = self.samples.last().is_some_and(|last| {
            sample.jvm.gc_count < last.jvm.gc_count || sample.jvm.gc_time < last.jvm.gc_time
        });
        if has_restarted {
            self.samples.clear();
        } else if self.samples.len() == SAMPLES_MAX {
            self.samples.remove(0);
        }
        self.samples.push(sample);
    }
}
