//! Chooses the server to call: Hadoop `ConfiguredFailoverProxyProvider`,
//! `RequestHedgingProxyProvider` and `RetryInvocationHandler.ProxyDescriptor`.

use crate::mutation;
/// A bitset of server indices.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Servers(u64);

impl Servers {
    /// The most servers that a nameservice may have.
    pub const MAX: usize = 64;

    pub(super) const fn one(server: usize) -> Servers {
        Servers(1 << server)
    }

    fn all(count: usize) -> Servers {
        assert!(0 < count && count <= Servers::MAX, "unsupported number of servers: {count}");
        Servers(u64::MAX >> (Servers::MAX - count))
    }

    pub const fn len(self) -> u32 {
        self.0.count_ones()
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Iterates over the indices in ascending order.
    pub fn iter(self) -> impl Iterator<Item = usize> {
        let remainders =
            std::iter::successors(Some(self.0), |rest| Some(rest & rest.wrapping_sub(1)));
        remainders.take_while(|rest| *rest != 0).map(|rest| rest.trailing_zeros() as usize)
    }
}

/// One per client and nameservice, shared by all its threads. Servers are indices into the client's
/// list.
#[derive(Clone, Debug)]
pub enum ProxyProvider {
    /// One at a time, in turn.
    Configured(ConfiguredFailover),
    /// All at once; the first success is kept.
    Hedging(RequestHedging),
}

/// Fails over in round-robin order.
#[derive(Clone, Debug)]
pub struct ConfiguredFailover {
    order: Vec<usize>,
    current: usize,
    failover_count: u64,
}

/// Initially calls all servers in parallel. After a failover, calls all except the one that failed.
#[derive(Clone, Debug)]
pub struct RequestHedging {
    servers: usize,
    current: Option<usize>,
    ignored: Option<usize>,
    failover_count: u64,
}

impl ConfiguredFailover {
    /// A client that tries its servers in that order.
    pub fn new(order: Vec<usize>) -> ConfiguredFailover {
        assert!(!order.is_empty(), "a nameservice has servers");
        assert!(order.iter().all(|server| *server < Servers::MAX));
        ConfiguredFailover { order, current: 0, failover_count: 0 }
    }
}

impl RequestHedging {
    /// A client that tries that many servers at once.
    pub fn new(servers: usize) -> RequestHedging {
        assert!(0 < servers && servers <= Servers::MAX, "unsupported number of servers: {servers}");
        RequestHedging { servers, current: None, ignored: None, failover_count: 0 }
    }
}

impl ProxyProvider {
    /// The number of failovers so far. A thread reads it when its attempt starts.
    pub const fn failover_count(&self) -> u64 {
        match self {
            ProxyProvider::Configured(configured) => configured.failover_count,
            ProxyProvider::Hedging(hedge) => hedge.failover_count,
        }
    }

    /// The servers to call now. If there are several, the first success wins. May be empty.
    pub fn targets(&self) -> Servers {
        match self {
            ProxyProvider::Configured(configured) => {
                Servers::one(configured.order[configured.current])
            }
            ProxyProvider::Hedging(RequestHedging { current: Some(server), .. }) => {
                Servers::one(*server)
            }
            ProxyProvider::Hedging(hedge) => {
                let ignored = hedge.ignored.map_or(0, |server| Servers::one(server).0);
                Servers(Servers::all(hedge.servers).0 & !ignored)
            }
        }
    }

    /// Sets a hedging provider's current server: the one that responded, the only target, or the
    /// last to fail. Attempts from before a failover are ignored, because each failover creates a
    /// new `RequestHedgingInvocationHandler`.
    pub const fn used(&mut self, server: usize, expected_count: u64) {
        if let ProxyProvider::Hedging(hedge) = self
            && hedge.failover_count == expected_count
        {
            hedge.current = Some(server);
        }
    }

    /// Fails over if the count still equals `expected_count`, so that concurrent failures cause
    /// only one failover.
    pub fn fail_over(&mut self, expected_count: u64) {
        if mutation!("ipc/failover-per-thread", self.failover_count() != expected_count, false) {
            return;
        }
        match self {
            ProxyProvider::Configured(configured) => {
                configured.current = (configured.current + 1) % configured.order.len();
                configured.failover_count += 1;
            }
            ProxyProvider::Hedging(hedge) => {
                if !mutation!("ipc/hedge-to-failed-server") {
                    hedge.ignored = hedge.current.take();
                }
                hedge.failover_count += 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn targets(proxy: &ProxyProvider) -> Vec<usize> {
        proxy.targets().iter().collect()
    }

    #[test]
    fn concurrent_failures_fail_over_once() {
        let mut proxy = ProxyProvider::Configured(ConfiguredFailover::new(vec![1, 0]));
        assert_eq!(targets(&proxy), [1]);
        let expected_count = proxy.failover_count();
        for _thread in 0..4 {
            proxy.fail_over(expected_count);
            assert_eq!(targets(&proxy), [0]);
        }
        proxy.fail_over(proxy.failover_count());
        assert_eq!(targets(&proxy), [1], "round robin");
    }

    /// With two servers, a failover becomes a plain call to the other one.
    #[test]
    fn hedging_calls_all_then_winner_then_others() {
        let mut proxy = ProxyProvider::Hedging(RequestHedging::new(2));
        assert_eq!(targets(&proxy), [0, 1]);
        proxy.used(1, 0);
        assert_eq!(targets(&proxy), [1]);
        proxy.fail_over(proxy.failover_count());
        assert_eq!(targets(&proxy), [0]);
        proxy.used(1, 0);
        assert_eq!(targets(&proxy), [0], "a late failure does not undo the failover");
        proxy.used(0, 1);
        proxy.fail_over(proxy.failover_count());
        assert_eq!(targets(&proxy), [1]);
        let mut lone = ProxyProvider::Hedging(RequestHedging::new(1));
        lone.used(0, 0);
        lone.fail_over(0);
        assert_eq!(targets(&lone), [] as [usize; 0], "\"No valid proxies left\"");
    }
}
