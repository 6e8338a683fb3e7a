"""The promised and the measured figures as a Markdown table, and the steps that were executed."""

import json
from pathlib import Path

from trials import Record

COLUMNS = {
    "Promised RTO (s)": "rto_s",
    "Less assumed time (s)": "allowed_outage_s",
    "Outage (s)": "outage_s",
    "Less assumed steps (s)": "judged_outage_s",
    "Promised RPO (s)": "rpo_s",
    "Loss (s)": "loss_s",
    "Lost writes": "lost_writes",
}
PROMISES = {"rto_s", "allowed_outage_s", "rpo_s"}


def _cell(trials: list[Record], key: str) -> str:
    values = [trial[key] for trial in trials if key in trial]
    texts = [f"{value:,.1f}".removesuffix(".0") for value in values]
    return " / ".join(dict.fromkeys(texts) if key in PROMISES else texts)


def markdown(results: Path) -> str:
    groups: dict[tuple[str, str, str], list[Record]] = {}
    for record in map(json.loads, results.read_text().splitlines()):
        if record["trial"] != "set-up" or not record["passed"]:
            key = record["drill"], record["application"], record["trial"]
            groups.setdefault(key, []).append(record)
    rows = [["Drill", "Trial", *COLUMNS, "Passed"]]
    rows.append(["---"] * len(rows[0]))
    for (drill, application, kind), trials in groups.items():
        has_others = any(own == drill and other != application for own, other, _ in groups)
        name = f"{drill}: {application}" if has_others else drill
        passed = f"{sum(trial['passed'] for trial in trials)} of {len(trials)}"
        rows.append([name, kind, *(_cell(trials, key) for key in COLUMNS.values()), passed])
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def executed_steps(results: Path) -> str:
    """The content of crates/output/deploy/templates/drilled.tsv. A failed trial vouches for no step."""
    records = map(json.loads, results.read_text().splitlines())
    steps = [step for record in records if record["passed"] for step in record["steps"]]
    return "\n".join(sorted({f"{step['procedure']}\t{step['title']}" for step in steps}))
