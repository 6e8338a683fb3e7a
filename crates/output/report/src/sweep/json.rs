//! Renders a sweep's `summary.json` (`hadr.sweep/1`). Its cells extend those of a comparison.

use serde_json::{Map, Value, json};

use super::results::{Row, SweepResults};
use crate::compare::json::{cell, finite, spread, write_harms_to};
use crate::format::decimal::seconds;

pub fn document(results: &SweepResults<'_>) -> Value {
    let SweepResults { summary, parameters, .. } = results;
    let cells = summary.cells.iter().zip(&parameters.values).map(|(statistics, values)| {
        let values = values.iter().map(|value| json!(value));
        let mut cell = cell(statistics);
        cell["parameters"] = Map::from_iter(parameters.paths.iter().cloned().zip(values)).into();
        cell
    });

    let mut cells = Vec::from_iter(cells);
    for Row { index, service, failover, .. } in results.rows() {
        let entry = &mut cells[index]["services"][&service.name];
        entry["failover"] = spread(&failover.time, finite);
        entry["failover_runs"] = failover.runs.into();
        entry["client_wait"] = json!(failover.client_wait.as_ref().map(|wait| {
            json!({ "runs": wait.runs, "s": seconds(wait.duration), "cause": wait.cause })
        }));
    }

    let mut document = json!({
        "schema": "hadr.sweep/1",
        "seed": summary.root,
        "runs": summary.runs,
        "mode": "exact",
        "parameters": parameters.paths,
        "cells": cells,
        "reproduce": results.reproduce,
    });
    write_harms_to(results.comparison, &mut document);
    crate::notes::write_to(&results.notes, &mut document);
    document
}
