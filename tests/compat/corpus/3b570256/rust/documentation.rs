//! The Rust code in the manual and the API documentation of 3b570256, each block in a wrapper.

/// The reader's own system, which the guide assumes.
const MINE: hadr::extend::System = hadr::extend::system("mine", &[]);

fn guide_simulation() -> Result<(), Box<dyn std::error::Error>> {
    let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
        .under("builtin/disasters/process-kill.toml")
        .set("topology.roles.journalnode.count=5")
        .load()?;
    assert_eq!(simulation.run(3)?.verdict(), hadr::Verdict::Passed);
    Ok(())
}

fn guide_comparison() -> Result<(), Box<dyn std::error::Error>> {
    use hadr::compare::{Compare, Criterion, GateOutcome};

    let report = Compare::of(["proposed.toml", "builtin/disasters/process-kill.toml"])
        .baseline("current.toml")
        .fail_if_worse(Criterion::RtoP50)
        .runs(200)
        .precision(10) // Stop early once the results are known to ±10%.
        .checkpoint_in("target/hadr") // Resume from here after an interruption.
        .run()?;
    assert_eq!(report.gate.outcome, GateOutcome::Passed, "{}", report.reproduce);
    Ok(())
}

fn main() -> std::process::ExitCode {
    hadr::cli::run(hadr::extend::Registry::builtin().with(MINE))
}

fn guide_fuzz() -> Result<(), Box<dyn std::error::Error>> {
    let design = hadr::Fuzz::of("tests/my-cluster.toml").with(MINE).runs(500);
    design.check().unwrap_or_else(|finding| panic!("{finding}"));
    Ok(())
}

fn api_compare() -> Result<(), Box<dyn std::error::Error>> {
    use hadr::compare::{Compare, Criterion, GateOutcome};

    let files = ["builtin/architectures/tuned-qjm.toml", "builtin/disasters/process-kill.toml"];
    let report = Compare::of(files)
        .baseline("builtin/architectures/stock-qjm.toml")
        .fail_if_worse(Criterion::RtoP50)
        .runs(6)
        .run()?;
    for judgement in &report.gate.judgements {
        println!("{}", judgement.claim);
    }
    assert_eq!(report.gate.outcome, GateOutcome::Passed);
    Ok(())
}

fn api_error() -> Result<(), Box<dyn std::error::Error>> {
    use hadr::{Error, Simulation};

    let builder = Simulation::builder("builtin/architectures/stock-qjm.toml");
    let error = builder.set("run.horizon=soon").load().unwrap_err();
    assert!(matches!(error, Error::Load(diagnostic) if diagnostic.file == "--set"));
    Ok(())
}

fn api_extend() -> Result<(), Box<dyn std::error::Error>> {
    use hadr::engine::{SimDuration, Tag};
    use hadr::extend::{Ctx, Input, Process, RoleSpec, System, role, system};

    /// Wakes up once per simulated second.
    #[derive(Clone)]
    struct Ticker;

    impl Process for Ticker {
        fn step(&mut self, _input: Input, ctx: &mut Ctx<'_>) {
            ctx.arm(SimDuration::from_secs(1), Tag::new(0));
        }
    }

    const TICKER: RoleSpec = role("ticker", |_, _| Ok(Box::new(Ticker)));
    const MINE: System = system("mine", &[&[TICKER]]);

    let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
        .with(MINE)
        .set("topology.roles.ticker=1")
        .set(r#"fault=[{ kind = "kill", target = "ticker", at = "1s", for = "2s" }]"#)
        .load()?;
    assert_eq!(simulation.run(0)?.faults[0].target, "ticker1");
    Ok(())
}

fn api_fuzz() -> Result<(), Box<dyn std::error::Error>> {
    use hadr::fuzz::{Finding, Fuzz};

    let folder = tempfile::tempdir()?;
    let fuzz = Fuzz::of("builtin/fuzz/zookeeper.toml").runs(16).findings_in(folder.path());
    match fuzz.check() {
        Ok(()) => println!("no violations"),
        Err(Finding::Broken { property, file, .. }) => println!("{property}: {}", file.display()),
        Err(other) => return Err(other.into()),
    }
    Ok(())
}

mod api_crate {
    use hadr::{Simulation, Verdict};

    fn main() -> Result<(), hadr::Error> {
        let simulation = Simulation::builder("builtin/architectures/stock-qjm.toml")
            .under("builtin/disasters/process-kill.toml")
            .load()?;

        // The same seed gives the same result on any machine.
        let record = simulation.run(3)?;
        assert_eq!(record.verdict(), Verdict::Passed);

        for service in &record.services {
            let rto_ms = record.service_level(service).rto().span().as_millis();
            println!("{} recovered after {rto_ms} ms", service.name);
            assert!((1_000..15_000).contains(&rto_ms));
        }
        Ok(())
    }
}

fn api_plan() -> Result<(), Box<dyn std::error::Error>> {
    let report = hadr::plan::Planner::of("estate.toml").run()?;
    if let Some(cost) = report.annual_cost {
        println!("{cost} a year: {}", report.json["plan"]["applications"][0]["protection"]);
    }
    Ok(())
}

fn api_builder() -> Result<(), Box<dyn std::error::Error>> {
    let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
        .under("builtin/disasters/process-kill.toml")
        .set("topology.roles.journalnode.count=5")
        .load()?;
    let processes = &simulation.scenario().topology.processes;
    assert_eq!(processes.iter().filter(|process| process.role == "journalnode").count(), 5);
    Ok(())
}

fn api_run() -> Result<(), Box<dyn std::error::Error>> {
    let file = "builtin/cases/nn-process-kill.toml";
    let simulation = hadr::Simulation::builder(file).load()?;
    let record = simulation.run(3)?;
    assert_eq!(record.verdict(), hadr::Verdict::Passed);
    assert_eq!(record, simulation.run(3)?);
    Ok(())
}

/// The items that the manual names in its text.
fn named_items(compare: hadr::Compare, error: hadr::Error) {
    let stop = std::sync::Arc::new(std::sync::atomic::AtomicBool::new(false));
    compare.cache_in("cache", 1 << 30).on_progress(|_runs: usize| {}).stop_on(stop);
    matches!(error, hadr::Error::Load { .. } | hadr::Error::Panic { .. });
}
