//! Rules for HiveServer2 instances and the way in which JDBC clients find them.

use hadr_check::overrides::{add_processes, role_count};
use hadr_check::{
    Clients, Design, Family, Fault, Finding, Origin, Reproduction, Rule, Severity, SoleServer,
    Symptom, Workload, fault,
};
use hadr_import::{host_and_port, same_host};
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;
use hadr_text::Phrase;

const ONE_SERVER: Rule = Rule {
    id: "hiveserver2/one-server",
    severity: Severity::Warning,
    title: "clients can reach only one HiveServer2",
    because: "the JDBC driver tries another server only if it finds one in ZooKeeper or \
            connects through a load balancer",
};
const NO_ELECTION: Rule = Rule {
    id: "hiveserver2/election-without-discovery",
    severity: Severity::Warning,
    title: "active/passive mode has no effect",
    because: "HiveServer2 takes part in an election only if dynamic service discovery is on",
};
const NO_QUORUM: Rule = Rule {
    id: "hiveserver2/no-zookeeper",
    severity: Severity::Critical,
    title: "service discovery has no ZooKeeper servers",
    because: "HiveServer2 registers at hive.zookeeper.quorum, which is empty by default",
};
const ONE_ZOOKEEPER: Rule = Rule {
    id: "hiveserver2/one-zookeeper",
    severity: Severity::Warning,
    title: "service discovery uses one ZooKeeper server",
    because: "a ZooKeeper client connects only to the servers in its connect string",
};
const NO_TIMEOUT: Rule = Rule {
    id: "hiveserver2/no-socket-timeout",
    severity: Severity::Note,
    title: "JDBC clients wait indefinitely for an unresponsive server",
    because: "the JDBC driver has no socket timeout by default, and does not watch ZooKeeper \
            once it is connected",
};

pub(super) const FAMILY: Family = Family {
    name: "hiveserver2",
    about: "HiveServer2 and its JDBC clients",
    rules: &[&ONE_SERVER, &NO_ELECTION, &NO_QUORUM, &ONE_ZOOKEEPER, &NO_TIMEOUT],
    find,
};

const SERVER: &str = "hiveserver2";
const DISCOVERY: &str = "hive.server2.support.dynamic.service.discovery";
const QUORUM: &str = "hive.zookeeper.quorum";
const TIMEOUT: &str = "hadr.hive.jdbc.socket-timeout";

fn find(design: &Design<'_>) -> Vec<Finding> {
    let Some(server) = design.of_role(SERVER).next() else { return Vec::new() };
    let has_discovery = design.effective_value(server, DISCOVERY).text == "true";
    let has_proxy = design.of_role("hiveserver2-proxy").next().is_some();
    let mut found = Vec::new();
    let is_alone = design.of_role(SERVER).count() == 1 && !design.may_have_more(SERVER);
    if is_alone || !(has_discovery || has_proxy) {
        found.push(one_server(design, server, has_proxy, has_discovery));
    } else if !has_proxy && 1 < design.of_role(SERVER).count() {
        found.extend(no_timeout(design, server));
    }
    let election = design.effective_value(server, "hive.server2.active.passive.ha.enable");
    if has_discovery {
        found.extend(quorum(design));
    } else if election.text == "true" {
        found.push(Finding::about(&NO_ELECTION, design.source_of(&election)).explain(
            "No leader is elected, and clients cannot look one up.",
            format!("{DISCOVERY} = true"),
        ));
    }
    found
}

fn queries(description: &str, fault: Fault, symptom: Symptom) -> Reproduction {
    let load = Workload::new(Clients::paced("hive-query", 4, "2s"));
    Reproduction::new(description, load, &[fault], symptom)
}

fn one_server(
    design: &Design<'_>,
    server: &ProcessSpec,
    has_proxy: bool,
    has_discovery: bool,
) -> Finding {
    let mut repro = queries(
        "the HiveServer2 is killed",
        fault("kill", &server.name, "10s", "never"),
        Symptom::Outage,
    );
    repro.advice = add_processes(design, SERVER, 1);
    if let Some(sets) = repro.advice.as_mut().filter(|_| !has_proxy) {
        sets.push(Override::config("hive", DISCOVERY, true));
        sets.extend(
            design.of_role("zookeeper").next().is_none().then(|| role_count("zookeeper", 3)),
        );
    }
    let fix = match has_proxy || has_discovery {
        true => "Run a second server on another host.".to_string(),
        false => format!(
            "Run two servers, behind a load balancer (pass its --haproxy-cfg) or with \
            {DISCOVERY} = true."
        ),
    };
    let anchor = design.first_of(&[DISCOVERY, "hive.server2.thrift", "hive.server2", SERVER]);
    let finding = Finding::missing(&ONE_SERVER, anchor)
        .explain("While that server is down, no JDBC client can run a statement.", fix);
    finding.with_reproduction(repro)
}

fn no_timeout(design: &Design<'_>, server: &ProcessSpec) -> Option<Finding> {
    let client = design.of_role("jdbc-client").next().unwrap_or(server);
    design.effective_value(client, TIMEOUT).span.filter(|timeout| timeout.is_zero())?;
    let repro = queries(
        "a HiveServer2 hangs",
        fault("stop", "busiest-hiveserver2", "10s", "never"),
        Symptom::SomeWait,
    );
    // `HiveConnection.getHttpClient` in Hive 4.0.1 multiplies the value by 1,000.
    let mode = design.first_of(&["hive.server2.transport.mode"]);
    let value = match mode.is_some_and(|mode| mode.value.eq_ignore_ascii_case("http")) {
        true => "60 (seconds, for Hive 4.0's driver over HTTP)",
        false => "60000 (milliseconds)",
    };
    let finding = Finding::missing(&NO_TIMEOUT, design.first_of(&[DISCOVERY])).explain(
        "If a server hangs or its host fails, its clients keep waiting instead of trying \
            another server.",
        format!("Add socketTimeout={value} to the JDBC URL. In a scenario, set {TIMEOUT}."),
    );
    Some(finding.with_reproduction(repro.with_fix(vec![Override::config("hive", TIMEOUT, 60000)])))
}

fn quorum(design: &Design<'_>) -> Option<Finding> {
    // A cluster manager fills in the quorum, so its export may lack the key.
    let discovery = design.first_of(&[DISCOVERY]).filter(|setting| {
        design.origin != Origin::Scenario && !setting.at.file.to_lowercase().ends_with(".json")
    })?;
    let fix = format!("{QUORUM} = HOST1:2181,HOST2:2181,HOST3:2181");
    match design.first_of(&[QUORUM]).filter(|quorum| !quorum.value.is_empty()) {
        None => Some(
            Finding::missing(&NO_QUORUM, Some(discovery))
                .explain("HiveServer2 cannot register, and clients find no server.", fix),
        ),
        Some(quorum) if quorum.value.contains([',', '$']) => None,
        quorum => Some(
            Finding::about(&ONE_ZOOKEEPER, quorum)
                .explain("While that server is down, no client can open a session.", fix),
        ),
    }
}

pub(crate) fn sole_server<'a>(design: &Design<'a>) -> Option<SoleServer<'a>> {
    find(design).iter().find(|finding| *finding.rule == ONE_ZOOKEEPER)?;
    let list = design.first_of(&[QUORUM])?;
    let host = list.host(host_and_port(&list.value).0);
    let server = design.of_role("zookeeper").find(|it| same_host(design.host(it), host))?;
    Some(SoleServer {
        user: Phrase::new("new HiveServer2 sessions", "新的 HiveServer2 会话"),
        services: "hive-",
        stops_all: false,
        server,
        setting: &list.name,
        rule: Some(&ONE_ZOOKEEPER),
    })
}
