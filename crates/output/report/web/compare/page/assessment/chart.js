// The chart of the designs' recovery time against their annual cost.

/** The designs whose headline RTO is known. */
const recoveryPoints = () =>
  designsByCost.flatMap((design, index) => {
    const outcome = headlineOutcome(design);
    return outcome?.rto.s ? { design, outcome, seconds: outcome.rto.s, label: index + 1 } : [];
  });

/** @param {Design} design @param {Recommendation | null} recommendation */
function markerClass(design, recommendation) {
  if (headlineOutcome(design)?.rpo.kind === 'permanent') return 'lost';
  const verdict = recommendation?.designs.find(entry => entry.architecture === design.architecture);
  if (!verdict) return '';
  return isPass(verdict.verdict) ? 'met' : 'missed';
}

/** @param {Recommendation | null} recommendation */
function recoveryChart(recommendation) {
  const points = recoveryPoints().map(({ design, outcome, seconds, label }) => {
    const facts = [`RTO ${formatFigure(outcome.rto)}`, formatMoney(design.annual_cost)];
    const title = [called(design.architecture), ...facts].join(' · ');
    const className = markerClass(design, recommendation);
    return { cost: design.annual_cost, seconds, label, className, title };
  });
  return costChart(points, {
    title: say('chart-title', { rto: say('headline.' + headlineScope, { measure: 'RTO' }) }),
    costLabel: say('cost-a-year', { currency: assessment.currency }),
    target: targetFor(currentTargets, 'rto', headlineScope),
  });
}
