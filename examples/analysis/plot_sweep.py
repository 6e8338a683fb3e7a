#!/usr/bin/env python3
"""Plots a one-parameter `hadr sweep`, and prints the command that repeats its outlier."""

import argparse
import json
import sys
from pathlib import Path

import pandas as pd
from matplotlib.figure import Figure

# By measure in summary.csv: the column in runs.csv, the label and the colour.
MEASURES = {
    "rto": ("rto_s", "RTO at the clients", "#0072b2"),
    "failover": ("failover_s", "Failover of the servers", "#d55e00"),
}


def read_table(path: Path, parameter: str, service: str) -> pd.DataFrame:
    """Reads the rows of one service. The parameter stays text, since it may be `5s` or `true`."""
    table = pd.read_csv(path, dtype={parameter: str, "digest": str, "history_digest": str})
    return table[table["service"] == service]


def find_outlier(runs: pd.DataFrame, parameter: str) -> pd.DataFrame:
    """Returns a run that did not recover, or else the one furthest from a median."""
    columns = ["rto_s", "failover_s"]
    medians = runs.groupby(parameter)[columns].transform("median")
    ranked = runs.assign(distance=(runs[columns] - medians).abs().max(axis="columns"))
    return ranked.sort_values(["rto_censored", "distance"], ascending=False).head(1)


def plot(
    runs: pd.DataFrame, medians: pd.DataFrame, outlier: pd.DataFrame, parameter: str
) -> Figure:
    """Draws each run, and beside the runs their median with its 95% confidence interval."""
    positions = {value: index for index, value in enumerate(runs[parameter].unique())}
    figure = Figure(figsize=(8, 4.5), layout="constrained")
    axes = figure.subplots()

    for measure, (column, label, colour) in MEASURES.items():
        x = runs[parameter].map(positions)
        axes.scatter(x, runs[column], s=14, color=colour, alpha=0.5, label=label)
        # A median with any other status lacks an estimate or a limit.
        known = medians[(medians["measure"] == measure) & (medians["status"] == "measured")]
        x = known[parameter].map(positions) + 0.1
        axes.vlines(x, known["lower_s"], known["upper_s"], color=colour)
        axes.scatter(x, known["estimate_s"], s=120, color=colour, marker="_")

    censored = runs[runs["rto_censored"]]
    if not censored.empty:
        x = censored[parameter].map(positions)
        axes.scatter(x, censored["rto_at_least_s"], color="black", marker="^", label="Still down")

    marks = outlier.melt(parameter, ["rto_s", "rto_at_least_s", "failover_s"]).dropna()
    x, y = marks[parameter].map(positions), marks["value"]
    label = f"Outlier: seed {outlier['seed'].iloc[0]}"
    axes.scatter(x, y, s=140, facecolors="none", edgecolors="black", label=label)

    axes.set_xticks(range(len(positions)), list(positions))
    axes.margins(0.1)
    axes.set(xlabel=parameter, ylabel="Seconds after the fault", ylim=(0, None))
    axes.set_title(f"{runs['service'].iloc[0]}: runs, and medians with 95% confidence intervals")
    figure.legend(loc="outside lower center", ncols=4, frameon=False)
    return figure


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="the --out folder of the sweep")
    parser.add_argument("service", help="for example hdfs-meta-write")
    parser.add_argument("picture", type=Path, help="the file to write, such as sweep.png")
    args = parser.parse_args()

    parameters = json.loads((args.folder / "summary.json").read_text("utf-8"))["parameters"]
    if len(parameters) != 1:
        sys.exit(f"expected a sweep with one --over, found {len(parameters)}")
    parameter = parameters[0]

    runs = read_table(args.folder / "runs.csv", parameter, args.service)
    # Without its fault, a run has an RTO of 0 that means nothing.
    runs = runs[runs["fault_injected"]]
    if runs.empty:
        sys.exit(f"no run has both an injected fault and the service {args.service}")
    summary = read_table(args.folder / "summary.csv", parameter, args.service)

    outlier = find_outlier(runs, parameter)
    plot(runs, summary[summary["quantile"] == "p50"], outlier, parameter).savefig(args.picture)
    print(outlier["reproduce"].iloc[0])


if __name__ == "__main__":
    main()
