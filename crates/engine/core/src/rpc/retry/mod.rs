//! Hadoop client retries and failover between servers: `io/retry/RetryPolicies.java` and
//! `RetryInvocationHandler.java`.

pub mod failover;
pub mod handler;
pub mod observer;
pub mod proxies;

pub use failover::{
    CallCounters, FailoverOnNetworkException, Failure, MethodClass, RetryAction, back_off,
};
pub use handler::{Finished, Proxy, ProxyId, RetryInvocationHandler};
pub use observer::{Observed, ObserverOptions, ObserverRead};
pub use proxies::{ConfiguredFailover, ProxyProvider, RequestHedging, Servers};
