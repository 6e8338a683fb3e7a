"""The simulator gives the results that testbed/kazoo recorded on a real ZooKeeper server."""

import json

import pytest
import simulate

RECIPES = json.loads((simulate.HERE / "results/recipes.json").read_text())
CONTROLLERS = json.loads((simulate.HERE / "results/controllers.json").read_text())


@pytest.mark.parametrize(
    ("fault", "subject"), [(fault, subject) for fault in RECIPES for subject in RECIPES[fault]]
)
def test_recipes_observe_the_same(fault: str, subject: str) -> None:
    assert simulate.observations(subject, fault) == RECIPES[fault][subject]


# Under the short faults, the outcome depends on the phase of several timers.
@pytest.mark.parametrize("fault", ["cut-leader-12s", "pause-12s"])
@pytest.mark.parametrize("name", ["ignores_lost_session", "checks_then_acts", "fencing_token"])
def test_controllers_have_the_same_outcome(fault: str, name: str) -> None:
    assert {simulate.outcome(name, fault)} == set(CONTROLLERS[fault][name])
