"""Uses each result and error that the manual of 3b570256 gives the Python package."""

import hadr

DESIGN, DISASTER = "ensemble.toml", "gaps/unaudited.toml"
TICK = "config.zookeeper.tickTime"

run = hadr.run(DESIGN, under=DISASTER, seed=3, set={TICK: 1000}, html="out/python.html")
assert (run.verdict, run.seed, run.violations) == ("inconclusive", 3, ())
assert run.digest == run.data["digest"]
assert run.history_digest == run.data["history_digest"]
assert run.reproduce.startswith("hadr run")
assert "rto_s" in run.services.columns
assert not run.requests.groupby("outcome")["latency_s"].max().empty
assert "at_s" in run.history.columns

sweep = hadr.sweep(DESIGN, under=DISASTER, over={TICK: [1000, 2000]}, runs=2)
assert len(sweep.runs.groupby(["service", TICK])[["rto_s", "failover_s"]].max()) == 2
assert "estimate_s" in sweep.summary.columns

comparison = hadr.compare(DESIGN, DISASTER, runs=2, options=["--rto", "2m"])
assert len(comparison.runs) == 2
assert len(comparison.designs) == 1

assert {sweep.outcome, comparison.outcome} <= {"completed", "failed", "inconclusive"}
for result in (run, sweep, comparison):
    assert isinstance(result.notes, list)
    assert "schema" in result.data

try:
    hadr.run(DESIGN, set={"run.horizon": "soon"})
except hadr.InputError as error:
    assert isinstance(error, ValueError)
    assert error.file == "--set"
    assert error.cause
    print(error.line, error.column)
else:
    raise AssertionError("an invalid value was accepted")
