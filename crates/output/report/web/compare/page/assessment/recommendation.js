// Chooses a design as the command line does. tests/it/compare_page checks that the two agree.

/** @param {Verdict} verdict */
const missedClasses = verdict => unique(verdict.misses.map(miss => miss.class));

/** @param {Verdict} design @param {string[]} classes */
function verdictIn({ misses, unconfirmed }, classes) {
  const open = [...misses, ...unconfirmed].filter(miss => classes.includes(miss.class));
  return worstVerdict(open.map(miss => miss.verdict));
}

/** Whether a design may be named although it misses a target. @param {Verdict} design */
const isFallback = ({ misses, untested_services }) =>
  !untested_services.length &&
  !misses.some(miss => miss.permanent_loss || miss.unknown_because || miss.measure === 'untested');

/**
 * @param {Verdict[]} byCost
 * @param {(design: Verdict) => TargetVerdict} verdictOf
 * @param {boolean} needsConfidence
 * @returns {Choice}
 */
function selectDesign(byCost, verdictOf, needsConfidence) {
  const open = byCost.filter(design => verdictOf(design) !== 'missed');
  const chosen = open.find(design =>
    needsConfidence ? verdictOf(design) === 'met' : isPass(verdictOf(design)),
  );
  const limit = chosen ? chosen.total_cost + chosen.cost_margin : Infinity;
  const position = open.findIndex(design => design === chosen);
  const contenders = open.filter(
    (design, index) =>
      index < position || (index > position && design.total_cost - design.cost_margin < limit),
  );
  return {
    design: chosen?.architecture ?? null,
    firm: !!chosen && verdictOf(chosen) === 'met' && !contenders.length,
    contenders: contenders.map(design => design.architecture),
  };
}

/**
 * What comes nearest when no design is recommended.
 * @param {Verdict[]} byCost
 * @param {string[]} classes
 * @param {Targets} targets
 * @param {boolean} needsConfidence
 */
function fallbacks(byCost, classes, targets, needsConfidence) {
  const near = byCost
    .filter(design => isFallback(design) && missedClasses(design).length < classes.length)
    .sort((left, right) => missedClasses(left).length - missedClasses(right).length);
  const passing = byCost.find(design => !design.misses.length);

  const beyond = assessment.restore_limits
    .filter(limit => !(limit.class in targets.rto_by_class))
    .filter(limit => Number(limit.rto.s) > (targets.rto_s ?? Infinity))
    .map(limit => limit.class);
  const others = classes.filter(name => !beyond.includes(name));
  /** @param {Verdict} design */
  const inOthers = design =>
    design.misses.some(miss => miss.permanent_loss)
      ? 'missed'
      : worstVerdict([verdictIn(design, others), isFallback(design) ? 'met' : 'unknown']);

  return {
    closest: near.at(0)?.architecture ?? null,
    for_tested_services: passing?.untested_services.length ? passing.architecture : null,
    beyond_restore: beyond,
    for_other_classes:
      beyond.length && others.length ? selectDesign(byCost, inOthers, needsConfidence) : null,
  };
}

/**
 * Returns null if there is nothing to judge the designs by.
 * @param {Targets} targets
 * @returns {Recommendation | null}
 */
function recommend(targets) {
  const { classes: injected, has_objectives } = assessment;
  if (!injected.length || !(areSet(targets) || has_objectives)) return null;
  const classes = FAILURE_CLASSES.filter(
    name =>
      (injected.includes(name) && (has_objectives || covers(targets, name))) ||
      MEASURES.some(measure => name in targets[`${measure}_by_class`]),
  );

  // Runs were added only for the command line's targets. Others are judged as under --runs.
  const maxRuns = areOriginal(targets) ? (assessment.recommendation?.max_runs ?? null) : null;
  const needsConfidence = maxRuns !== null;
  const verdicts = assessment.designs.map(design => judgeDesign(design, classes, targets));
  const deployable = verdicts.filter(verdict => !isHypothetical(verdict.architecture));
  const byCost = deployable.sort((left, right) => left.total_cost - right.total_cost);
  const choice = selectDesign(byCost, design => design.verdict, needsConfidence);

  return {
    ...choice,
    ...(choice.design
      ? { closest: null, for_tested_services: null, beyond_restore: [], for_other_classes: null }
      : fallbacks(byCost, classes, targets, needsConfidence)),
    firm: choice.firm && areSet(targets),
    max_runs: maxRuns,
    by_class: classes.map(name => {
      const { design, firm } = selectDesign(byCost, one => verdictIn(one, [name]), needsConfidence);
      return { class: name, design, firm: firm && covers(targets, name) };
    }),
    designs: verdicts,
  };
}

/** The design put forward, for all classes or for some. @param {Recommendation | null} answer */
const namedDesign = answer =>
  answer?.design ??
  answer?.for_other_classes?.design ??
  answer?.for_tested_services ??
  answer?.closest;
