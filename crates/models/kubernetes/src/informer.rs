//! A client's cache of API objects, and its optimistic updates.
//!
//! Follows client-go's `Reflector`: list, watch from that revision, and repeat after a failure.
//! An update names the cached `resourceVersion`, so one that is based on stale data fails.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Ctx, Input, Monotonic, Purpose, SimDuration, Tag};
use hadr_core::model::{EventSpec, Placed, Population};
use hadr_core::mutation;
use hadr_etcd::api::{Key, KeyRange, KeyValue, Reply, Request, Response, Value};
use hadr_etcd::client_lib::{Client, Policy};
use hadr_etcd::system::record;

use crate::api::{KubeApi, endpoints};
use crate::keys;
use crate::layout::{PodSpec, StatefulSet};
use crate::objects::{Attachment, Node, Object, Phase, Pod, STATEFUL_SETS, key};

const RELIST: u32 = 0x40;
const REQUEUE: u32 = 0x41;
const CLIENT_TIMERS: u32 = 0x48;

const JITTER: Purpose = Purpose::named("kube/reflector-backoff");
const BACKOFF_MIN: SimDuration = SimDuration::from_millis(800);
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(30);
const BACKOFF_RESET: SimDuration = SimDuration::from_secs(120);
/// The wait before an update is repeated on the same version.
const REQUEUE_DELAY: SimDuration = SimDuration::from_secs(1);

/// An event to record if an update succeeds, and its second field. The first is the object's ID.
pub(crate) type Announcement = Option<(EventSpec, u64)>;

#[derive(Clone, Copy, Debug)]
enum Token {
    ListAndWatch,
    Update { key: Key, number: u64, announcement: Announcement },
    Direct(u64),
}

#[derive(Clone, Debug)]
pub(crate) struct Informer {
    client: Client<KubeApi, Token>,
    range: KeyRange,
    timeout: SimDuration,
    cache: OrdMap<Key, KeyValue>,
    pub(crate) is_synced: bool,
    /// The number of the update that has been made on each key's cached version.
    updating: OrdMap<Key, u64>,
    pub(crate) updates: u64,
    backoff: SimDuration,
    failed_at: Monotonic,
    failures: u64,
    /// The replies to [`Informer::call`].
    pub(crate) replies: VecDeque<(u64, Reply)>,
}

impl Informer {
    pub(crate) fn new(
        range: KeyRange,
        placed: &Placed,
        population: &Population,
    ) -> Result<Informer, String> {
        Ok(Informer {
            client: Client::new(Policy::Kubernetes, &endpoints(placed, population)?, CLIENT_TIMERS),
            range,
            timeout: placed.config.get(keys::REQUEST_TIMEOUT),
            cache: OrdMap::new(),
            is_synced: false,
            updating: OrdMap::new(),
            updates: 0,
            backoff: BACKOFF_MIN,
            failed_at: Monotonic::default(),
            failures: 0,
            replies: VecDeque::new(),
        })
    }

    pub(crate) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.client.call(
            Token::ListAndWatch,
            Request::Range(self.range.clone()),
            Some(self.timeout),
            ctx,
        );
    }

    /// Makes a request on the same connection, bypassing the cache.
    pub(crate) fn call(
        &mut self,
        number: u64,
        request: Request,
        timeout: SimDuration,
        ctx: &mut Ctx<'_>,
    ) {
        self.client.call(Token::Direct(number), request, Some(timeout), ctx);
    }

    /// Returns whether the input was the informer's own.
    pub(crate) fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        if let Input::Timer(Tag { kind: RELIST, .. }) = input {
            self.start(ctx);
        } else if let Input::Timer(Tag { kind: REQUEUE, arg }) = input {
            self.updating.retain(|_, number| *number != arg);
        } else if !self.client.on_input(input, ctx) {
            return false;
        }
        while let Some((token, reply)) = self.client.poll() {
            match token {
                Token::ListAndWatch => self.on_objects(reply, ctx),
                Token::Update { key, number, announcement } => {
                    if let (Ok(Response::Written(_)), Some((event, field))) = (reply, announcement)
                    {
                        record(event, [key.id, field], ctx);
                    }
                    ctx.arm(REQUEUE_DELAY, Tag::with(REQUEUE, number));
                }
                Token::Direct(number) => self.replies.push_back((number, reply)),
            }
        }
        true
    }

    fn on_objects(&mut self, reply: Reply, ctx: &mut Ctx<'_>) {
        let items = match reply {
            Ok(Response::Range { revision, items }) => {
                self.is_synced = true;
                self.cache.clear();
                self.client.call(
                    Token::ListAndWatch,
                    Request::Watch(self.range.clone(), revision),
                    None,
                    ctx,
                );
                items
            }
            Ok(Response::Events(items)) => items,
            Ok(_) | Err(_) => return self.back_off(ctx),
        };
        for item in items {
            self.updating.remove(&item.key);
            match item.value {
                Some(_) => self.cache.insert(item.key, item),
                None => self.cache.remove(&item.key),
            };
        }
    }

    fn back_off(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let delay =
            if BACKOFF_RESET < now.since(self.failed_at) { BACKOFF_MIN } else { self.backoff };
        (self.backoff, self.failed_at) = (delay.times(2).min(BACKOFF_MAX), now);
        self.failures += 1;
        let word = ctx.random(JITTER, self.failures).first();
        ctx.arm(uniform(delay, delay.times(2), word), Tag::new(RELIST));
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            RELIST => "watch back-off",
            REQUEUE => "update retry",
            _ => self.client.tag_name(tag).unwrap_or("timer"),
        }
    }

    pub(crate) fn version(&self, key: Key) -> u64 {
        self.cache.get(&key).map_or(0, |item| item.mod_revision)
    }

    pub(crate) fn value(&self, key: Key) -> Option<&[u64]> {
        self.cache.get(&key)?.value.as_deref()
    }

    pub(crate) fn keys(&self, prefix: u32) -> Vec<Key> {
        self.cache.range(Key::prefixes(prefix, prefix)).map(|(key, _)| *key).collect()
    }

    fn get<O: Object>(&self, id: ProcessId, initial: O) -> O {
        self.value(key(O::PREFIX, id)).map_or(initial, O::decode)
    }

    pub(crate) fn node(&self, id: ProcessId) -> Node {
        self.get(id, Node { is_ready: true, ..Node::default() })
    }

    pub(crate) fn pod(&self, spec: &PodSpec) -> Pod {
        let (node, phase) = (Some(spec.first_node), Phase::Wanted);
        self.get(spec.id, Pod { uid: 0, revision: 0, node, phase, is_ready: true, address: 0 })
    }

    pub(crate) fn attachment(&self, spec: &PodSpec) -> Attachment {
        self.get(spec.id, Attachment { node: Some(spec.first_node), is_in_use: true })
    }

    pub(crate) fn update_revision(&self, set: &StatefulSet) -> u64 {
        self.value(key(STATEFUL_SETS, set.id)).map_or(0, |fields| fields[0])
    }

    /// Like [`Informer::write`], for a typed object.
    pub(crate) fn update<O: Object>(
        &mut self,
        id: ProcessId,
        object: O,
        announcement: Announcement,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.write(key(O::PREFIX, id), Some(object.encode()), announcement, ctx)
    }

    /// Replaces or deletes the cached version. Returns `false` if an update of it is in progress.
    pub(crate) fn write(
        &mut self,
        key: Key,
        value: Option<Value>,
        announcement: Announcement,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.updating.contains_key(&key) {
            return false;
        }

        self.updates += 1;
        self.updating.insert(key, self.updates);

        // The lease does not fence, so this comparison is all that stops a deposed leader, or any
        // client with a stale cache, from undoing a newer update.
        let request = match value {
            Some(value) if mutation!("kubernetes/ignore-resource-version") => {
                Request::put(key, value)
            }
            value => Request::compare_and_swap(key, self.version(key), value),
        };
        self.client.call(
            Token::Update { key, number: self.updates, announcement },
            request,
            Some(self.timeout),
            ctx,
        );
        true
    }
}
