//! Merges the fuzzing shards of another release.
//!
//! A shard holds only counts. This version cannot repeat a batch to recover a finding's schedule,
//! so it reports the violated properties and refers to the findings that the shards saved.

use hadr_core::engine::digest::hash;
use hadr_core::model::Registry;
use hadr_fuzz::FuzzReport;
use hadr_fuzz::batch::BatchSummary;
use hadr_report::ci::{TestResult, file_result};
use hadr_report::run::json::hex;
use hadr_scenario::syntax::plain_text::printable;
use hadr_text::plural;
use serde_json::{Value, json};

use crate::cli::common::{Format, print_stderr};
use crate::cli::fuzz::FuzzArgs;
use crate::cli::{Failure, Outcome};
use crate::fuzz::target::{FuzzTarget, TargetSpec};

pub(super) fn run(args: &FuzzArgs, header: &Value, registry: Registry) -> Outcome {
    let reproduce = args.reproduce();
    let file = args.scenario.clone();
    let count = header["pieces"].as_u64().unwrap_or_default();
    let batches = args.parts.merged_pieces::<BatchSummary>(count, &registry);
    let mut total = FuzzReport::default();
    for batch in args.ci.report_on_error(batches, &file, reproduce.clone())? {
        total.add(&batch, Vec::new());
        if !total.violating.is_empty() && !args.keep_going {
            break;
        }
    }
    let result = |property: Option<&str>, claim: String| TestResult {
        reproduce: reproduce.clone(),
        fingerprint: hex(hash(format!("{file} {property:?}").as_bytes())),
        ..file_result(property.unwrap_or(&reproduce), &file, property, &claim)
    };
    let mut results = Vec::from_iter(total.violating.iter().map(|(property, runs)| {
        let runs = plural(*runs, "run");
        let claim = format!("{property}: violated in {runs}; see the findings next to the shards");
        result(Some(property), printable(&claim))
    }));
    let (mut status, mut inconclusive) = (1, None);
    if results.is_empty() {
        inconclusive = inconclusive_reason(args, &total, registry);
        status = inconclusive.map_or(0, |_| 3);
        let but = inconclusive.map_or(String::new(), |reason| format!(", but {reason}"));
        let claim = format!("no violations found in {} runs{but}", total.runs);
        results.push(result(inconclusive.map(|_| TestResult::INCONCLUSIVE), claim));
    }
    let claims = Vec::from_iter(results.iter().map(|result| &*result.claim)).join("\n");
    args.output.print(&match args.output.format {
        Format::Text => {
            let FuzzReport { runs, events, given_up, .. } = total;
            let table = hadr_report::fuzz::text::table(&total);
            let aborted = format!("{given_up} aborted at the event limit");
            format!("{runs} runs ({aborted}), {events} events\n\n{table}\n{claims}")
        }
        Format::Json => {
            let mut json = hadr_report::fuzz::json::campaign(&total, &[], inconclusive);
            let findings = total.violating.iter().zip(&results).map(|((property, runs), of)| {
                json!({
                    "property": property, "violating_runs": runs, "claim": of.claim,
                    "file": null, "run": null, "seed": null, "faults": null, "coincidence": null,
                })
            });
            json["findings"] = findings.collect();
            hadr_report::pretty(&args.parts.labelled(json))
        }
    });
    if status != 0 && args.output.style.quiet {
        print_stderr(&claims);
    }
    args.ci.report(&results)?;
    if status == 0 { Ok(()) } else { Err(Failure::Status(status)) }
}

fn inconclusive_reason(
    args: &FuzzArgs,
    total: &FuzzReport,
    registry: Registry,
) -> Option<&'static str> {
    let (file, sets, reproduce) = (&args.scenario, &args.set.sets, args.reproduce());
    let spec = TargetSpec { file, sets, injected_bugs: &[], reproduce, folder: &args.out };
    let reason =
        FuzzTarget::open(spec, registry).and_then(|target| target.inconclusive_reason(total));
    reason.unwrap_or(Some("the scenario cannot be read to check its workload and horizon"))
}
