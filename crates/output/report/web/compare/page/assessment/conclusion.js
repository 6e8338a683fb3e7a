// The conclusion at the top of the page, and the warnings that qualify it.
// The screen's headline (src/compare/answer.rs) takes its sentences from the same catalogue.

/** @param {string} design */
const quotedDesign = design => say('design-name', { name: called(design) });

function targetsText() {
  const limits = MEASURES.flatMap(measure => {
    /** @param {number} target */
    const limit = target => `${measure.toUpperCase()}\u00a0≤\u00a0${exact(target)}`;
    const bare = currentTargets[`${measure}_s`];
    const own = classTargets(currentTargets, measure).map(([name, target]) =>
      say('class-target', { limit: limit(target), name: say('class.' + name) }),
    );
    return bare === null ? own : [limit(bare), ...own];
  });
  const targets = limits.join(say('and'));
  if (!limits.length) return say('goal-objectives');
  return assessment.has_objectives ? say('goal-objectives-and', { targets }) : targets;
}

/** @param {Recommendation} recommendation */
function restoreTexts(recommendation) {
  return assessment.restore_limits
    .filter(limit => recommendation.beyond_restore.includes(limit.class))
    .map(({ class: key, rto }) => {
      // The English sentence needs an adjective, which the key is.
      const name = state.language === 'en' ? key : say('class.' + key);
      const remedy = say('target-by-field', { key });
      return say('beyond-restore', { name, rto: formatFigure(rto), remedy });
    });
}

/** @param {Recommendation} recommendation */
function recommendationText(recommendation) {
  const { designs: verdicts, for_other_classes: others } = recommendation;
  const isSingle = verdicts.length === 1;
  const name = namedDesign(recommendation);
  const verdict = verdicts.find(entry => isSingle || entry.architecture === name);
  const hasHypothetical = designs.some(isHypothetical);
  const isGeneral = assessment.classes.length <= recommendation.by_class.length;

  const targets = targetsText();
  const goal = say(isGeneral ? 'goal-tested' : 'goal-named', { targets });
  const kind = say(hasHypothetical ? 'kind-deployable' : 'kind-any');
  const none = make('b', say('none-shown', { kind, goal }));
  const restores = restoreTexts(recommendation);
  if (!verdict) return [none, ...restores];

  const values = {
    targets,
    goal,
    kind,
    design: quotedDesign(verdict.architecture),
    classes: formatClasses(missedClasses(verdict)),
    cost: formatMoney(verdict.total_cost),
  };
  const cost = say(currentTargets.downtime_cost ? 'costs-with-downtime' : 'costs-a-year', values);
  if (recommendation.design && recommendation.max_runs && !recommendation.firm)
    return [make('b', say('not-firm', values)), cost];
  if (recommendation.design || (hasHypothetical && isSingle && isPass(verdict.verdict)))
    return [make('b', say(isSingle ? 'one-meets' : 'cheapest-meets', values)), cost];

  if (recommendation.for_tested_services)
    return [none, untestedText(verdict.untested_services), say('for-tested', values)];
  if (others?.design) return [none, ...restores, make('b', say('for-others', values)), cost];
  if (!verdict.misses.length) return [none];
  if (isSingle) return [make('b', say('one-misses', values)), ...restores];
  return [none, ...restores, say('closest', values), cost, say('closest-misses', values)];
}

/** Says whether the choice is confirmed. @param {Recommendation} recommendation */
function confidenceText(recommendation) {
  if (!areSet(currentTargets)) return null;
  const { design, firm, contenders } = recommendation.for_other_classes ?? recommendation;
  const { share_percent: share, level_percent: level } = currentTargets.confidence;
  const chosen = recommendation.designs.find(entry => entry.architecture === design);
  const open = chosen?.unconfirmed.find(
    miss => !recommendation.beyond_restore.includes(miss.class),
  );

  const key = firm ? 'firm' : open ? 'provisional' : 'confirmed';
  const rule = say('confidence-rule', { share, level });
  const count = open?.runs ?? 0;
  const runs = say(count === 1 ? 'run-count-one' : 'run-count', { count });
  const sentences = chosen ? [say(key, { rule, runs })] : [];
  if (contenders.length)
    sentences.push(say('contenders', { names: contenders.map(quotedDesign).join(say('comma')) }));
  return sentences.length ? make('p', sentences.join(' ')) : null;
}

/** @param {Recommendation} recommendation */
function divergenceWarning(recommendation) {
  const name = namedDesign(recommendation);
  const design = assessment.designs.find(entry => entry.architecture === name);
  const risk = design?.split_brain[0];
  if (!design || risk?.grade !== 3) return null;

  const warning = say('diverges', {
    ...risk,
    design: quotedDesign(design.architecture),
    disaster: named('disaster.', risk.disaster),
    advice: named('mitigation.', risk.mitigation),
  });
  return make('p', warning, 'bad');
}

/** Describes the range of outcomes and names no winner. */
function tradeOffText() {
  const points = recoveryPoints().sort((left, right) => right.seconds - left.seconds);
  const survivors = points.filter(({ outcome }) => outcome.rpo.kind !== 'permanent');
  const range = survivors.length ? survivors : points;
  if (!range.length) return assessment.classes.length ? [say('enter-targets')] : [];
  // Of the designs whose RTO reads the same, the cheapest gives the price of that RTO.
  const [slowest, fastest] = [range[0], range[range.length - 1]].map(end => {
    const ties = range.filter(it => formatFigure(it.outcome.rto) === formatFigure(end.outcome.rto));
    return ties.sort((left, right) => left.design.annual_cost - right.design.annual_cost)[0];
  });
  const values = {
    event: say('after.' + headlineScope),
    slowest: formatFigure(slowest.outcome.rto),
    fastest: formatFigure(fastest.outcome.rto),
    rpo: formatFigure(slowest.outcome.rpo),
    design: called(slowest.design.architecture),
    slowestCost: formatMoney(slowest.design.annual_cost),
    fastestCost: formatMoney(fastest.design.annual_cost),
  };
  const lost = points.filter(point => !survivors.includes(point));
  const names = lost.map(({ design }) => called(design.architecture)).join(say('comma'));
  return [
    make('b', say(slowest === fastest ? 'one-outcome' : 'outcome-range', values)),
    ' ',
    names ? say('loses-everything', { names }) + ' ' : '',
    say('enter-targets'),
  ];
}

/** With fewer runs, a fault can spare the active node in all of them. The screen warns alike. */
const RELIABLE_RUNS = 10;

/** @param {Recommendation | null} recommendation */
function fewRunsText(recommendation) {
  const [runs] = runCounts;
  // With --max-runs, the runs continue until they decide.
  const isFew = runs < RELIABLE_RUNS && !recommendation?.max_runs;
  return isFew ? make('p', say('few-runs', { runs })) : null;
}

function resultWarnings() {
  /** @type {Content[]} */
  const warnings = [];
  for (const { architecture, link_carries_percent: percent } of assessment.designs) {
    if (percent === null) continue;
    warnings.push(say('link-too-slow', { design: called(architecture), percent }));
  }
  warnings.push(...assessment.designs.flatMap(designWarnings));
  const release = data.summary.simulated_by;
  if (release) warnings.unshift(say('simulated-by', { version: release.version }));
  return warnings.map(text => make('li', [make('i', '', 'is long'), make('span', text)]));
}

/** @param {Recommendation | null} recommendation */
function renderConclusion(recommendation) {
  const { no_fault_injected: isFaultFree, inject_command: injectCommand } = assessment;
  const isMissed = isFaultFree || (recommendation && !recommendation.design);
  $('conclusion').className = isMissed ? 'missed' : recommendation ? 'met' : '';
  if (isFaultFree) {
    const hint = injectCommand ? [make('p', say('inject-hint')), command(injectCommand)] : null;
    fill('conclusion', [make('b', say('no-fault')), hint]);
  } else if (recommendation) {
    const answer = recommendationText(recommendation).flatMap(sentence => [sentence, ' ']);
    const confidence = confidenceText(recommendation) ?? fewRunsText(recommendation);
    fill('conclusion', [answer, confidence, divergenceWarning(recommendation)]);
  } else {
    fill('conclusion', [tradeOffText(), fewRunsText(null)]);
  }
  fill('warnings', [lethal(), resultWarnings()]);
}
