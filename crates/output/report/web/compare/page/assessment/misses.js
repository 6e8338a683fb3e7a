// Applies the targets that the reader enters to one design. Every verdict on an RTO or RPO is
// looked up in thresholds that the command line computed.

/** Best first. @type {TargetVerdict[]} */
const VERDICTS = ['met', 'provisionally-met', 'unknown', 'provisionally-missed', 'missed'];
const FAILURE_CLASSES = ['host', 'rack', 'site', 'region', 'partition', 'logical'];

/** @param {TargetVerdict[]} verdicts */
const worstVerdict = verdicts => VERDICTS.findLast(verdict => verdicts.includes(verdict)) ?? 'met';

/** @param {TargetVerdict} verdict */
const isPass = verdict => verdict === 'met' || verdict === 'provisionally-met';

/** @param {Targets} targets @param {Measure} measure @param {string | null} failureClass */
const targetFor = (targets, measure, failureClass) =>
  targets[`${measure}_by_class`][String(failureClass)] ?? targets[`${measure}_s`];

/** @param {Targets} targets @param {string} failureClass */
const covers = (targets, failureClass) =>
  MEASURES.some(measure => targetFor(targets, measure, failureClass) !== null);

/** @param {Targets} targets */
const areSet = targets => FAILURE_CLASSES.some(name => covers(targets, name));

/**
 * @param {Headline} headline
 * @param {Measure} measure
 * @param {number | null} target
 * @returns {TargetVerdict}
 */
function lookUp(headline, measure, target) {
  const { thresholds, unknown_because } = headline[measure];
  if (target === null) return measure === 'rto' && unknown_because !== null ? 'unknown' : 'met';
  return thresholds.findLast(threshold => threshold.from_s <= target)?.verdict ?? 'unknown';
}

/** @param {number | null} seconds @param {Targets} targets */
const downtimeCost = (seconds, targets) =>
  Math.round(((targets.downtime_cost ?? 0) * (seconds ?? 0)) / 3600);

/** The annual cost, including expected downtime. @param {Design} design @param {Targets} targets */
const totalCost = (design, targets) =>
  design.annual_cost + downtimeCost(design.headline.annual_downtime_s, targets);

/**
 * The worst of some cells of one class, unless all meet the target.
 * @param {AssessedCell[]} candidates
 * @param {Measure} measure
 * @param {number | null} target
 * @returns {Miss[]}
 */
function worstMiss(candidates, measure, target) {
  const misses = candidates.flatMap(cell => {
    if (!cell.headline) return [];
    const { tail: value, runs, unknown_because, model_limit = null } = cell.headline[measure];
    const verdict = lookUp(cell.headline, measure, target);
    const excess = value.kind === 'value' && target !== null ? Number(value.s) - target : 0;
    return {
      class: String(cell.class),
      measure,
      verdict,
      value,
      by_s: excess > 0 ? excess : null,
      runs,
      unknown_because: unknown_because ?? (verdict === 'unknown' ? model_limit : null),
      permanent_loss: cell.rpo?.kind === 'permanent',
      lasts_whole_fault: measure === 'rto' && cell.lasts_whole_fault,
    };
  });
  misses.sort(
    (left, right) =>
      VERDICTS.indexOf(right.verdict) - VERDICTS.indexOf(left.verdict) ||
      Number(right.permanent_loss) - Number(left.permanent_loss) ||
      worstFirst(left.value, right.value),
  );
  return misses.slice(0, 1).filter(miss => miss.verdict !== 'met');
}

/** @param {Design} design @param {string} name @param {Targets} targets @returns {Miss[]} */
function missesInClass(design, name, targets) {
  if (!design.classes.some(entry => entry.class === name))
    return [{ class: name, measure: 'untested', verdict: 'unknown' }];

  const own = cellsOfDesign(design.architecture).filter(cell => cell.class === name);
  const misses = MEASURES.flatMap(key => worstMiss(own, key, targetFor(targets, key, name)));
  for (const { class: scope, text, undecided } of design.objectives) {
    const verdict = undecided ? 'unknown' : 'missed';
    if ((scope ?? name) === name) misses.push({ class: name, measure: 'objective', text, verdict });
  }
  return misses;
}

/** @param {Design} design @param {string[]} classes @param {Targets} targets @returns {Verdict} */
function judgeDesign(design, classes, targets) {
  const open = classes.flatMap(name => missesInClass(design, name, targets));
  const untested = areSet(targets) ? design.untested_services : [];
  return {
    architecture: design.architecture,
    total_cost: totalCost(design, targets),
    cost_margin: downtimeCost(design.headline.downtime_margin_s, targets),
    verdict: worstVerdict([...open.map(miss => miss.verdict), untested.length ? 'unknown' : 'met']),
    misses: open.filter(miss => !isPass(miss.verdict)),
    unconfirmed: open.filter(miss => isPass(miss.verdict)),
    untested_services: untested,
  };
}
