//! Still: the keys that move no history in any of the small cases.
//!
//! Here: each with its reason.
//! Never here: the runs that hold them to it.
//! Modelled on: DESIGN section 2, "Keys".

/// Keys that move nothing here, and why.
pub(super) const STILL: &[(&str, &str)] = &[
    // Read by no model.
    ("dfs.block.misreplication.processing.limit", "looking at blocks takes no time"),
    ("dfs.namenode.accesstime.precision", "nobody opens a file"),
    ("dfs.namenode.retrycache.heap.percent", "the cache is never full"),
    ("dfs.qjournal.parallel-read.num-threads", "reads of one channel never wait for each other"),
    ("electionPortBindRetry", "the port is never taken"),
    ("globalOutstandingLimit", "upstream throttles who has several requests under way"),
    ("quorumCnxnTimeoutMs", "a peer that connects says who it is"),
    // Read, but without effect upstream.
    ("dfs.client.failover.connection.retries", "upstream: none, for any number of refusals"),
    ("ha.health-monitor.connect-retry-interval.ms", "upstream: making a proxy never fails"),
    // Read, and without effect on what these cases can show.
    ("dfs.client.retry.policy.spec", "that policy is off"),
    ("dfs.namenode.lifeline.rpc-address", "a handler is always free"),
    ("cnxTimeout", "an election does not wait for the connection to a dead peer"),
    ("db.autocreate", "no server loses its files"),
    ("snapshot.trust.empty", "likewise"),
    ("group", "it is read with a number behind it"),
    ("weight", "no server is in a group"),
    ("oraclePath", "these ensembles have three servers"),
    ("hadr.server.oracle-says-yes", "likewise"),
    ("hadr.ensemble.joiners", "nobody changes who votes"),
    ("hadr.server.listed-again", "likewise"),
    ("dfs.namenode.http-bind-host", "every HTTP address is the NameNode's own"),
    ("innodb_lock_wait_timeout", "nobody falls silent with a lock"),
    ("statestore_force_active", "both have it, and then it decides nothing"),
    ("candidate_master", "where all are candidates nobody is preferred"),
    ("group_replication_member_weight", "all members weigh the same"),
    ("maximum_lag_on_failover", "no copy lags behind what the leader wrote last"),
    ("wal_receiver_timeout", "Patroni tells a copy whom to follow before it matters"),
    ("wal_retrieve_retry_interval", "likewise"),
    ("wal_writer_delay", "read where `synchronous_commit` is off"),
    ("hadr.topology.level", "all of them stand in one city"),
    ("dfs.edit.log.transfer.timeout", "nobody stalls within the milliseconds of a transfer"),
    ("dfs.namenode.checkpoint.max-retries", "a merge never fails"),
    ("dfs.namenode.max.extra.edits.segments.retained", "what is purged is not missed"),
    ("dfs.namenode.num.checkpoints.retained", "what is purged is not missed"),
    ("dfs.namenode.num.extra.edits.retained", "what is purged is not missed"),
    ("dfs.namenode.resource.check.interval", "no disk fills up"),
    ("dfs.namenode.retrycache.expirytime.millis", "a repeat comes seconds after the first"),
    ("dfs.block.invalidate.limit", "a copy too many harms nobody"),
    ("dfs.blockreport.intervalMsec", "a full report tells nothing new"),
    ("dfs.datanode.socket.write.timeout", "no copy hangs"),
    ("dfs.namenode.full.block.report.lease.length.ms", "who may report does so at once"),
    ("dfs.namenode.lease-hard-limit-sec", "these runs end before a lease does"),
    ("dfs.namenode.max.full.block.report.leases", "a report of few blocks takes no time"),
    ("dfs.namenode.replication.max-streams-hard-limit", "few blocks are down to one copy"),
    ("dfs.namenode.reconstruction.pending.timeout-sec", "no copy that was ordered fails"),
    ("net.topology.script.file.name", "these clusters have one rack"),
    ("location_mapping_cmd", "likewise"),
    ("heartbeat_rpc_timeout_ms", "a master that was silent hears all from who leads by then"),
    ("dfs.namenode.service.handler.count", "a controller makes one call at a time"),
    ("dfs.qjm.operations.timeout", "journals are formatted before a run"),
];
