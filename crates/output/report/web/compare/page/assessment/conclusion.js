// The conclusion at the top of the page, and the warnings that qualify it.

function goalText() {
  const goals = MEASURES.flatMap(measure => {
    /** @param {number} target */
    const limit = target => `${measure.toUpperCase()}\u00a0≤\u00a0${exact(target)}`;
    const bare = currentTargets[`${measure}_s`];
    const own = classTargets(currentTargets, measure).map(([name, target]) =>
      say('class-target', { limit: limit(target), name: say('class.' + name) }),
    );
    return bare === null ? own : [limit(bare), ...own];
  });
  if (assessment.has_objectives) goals.push(say('own-objectives'));
  return goals.join(say('and'));
}

/** @param {Recommendation} recommendation */
function recommendationText(recommendation) {
  const { designs: verdicts, beyond_restore: beyond, for_other_classes: others } = recommendation;
  const isSingle = verdicts.length === 1;
  const name = namedDesign(recommendation);
  const verdict = verdicts.find(entry => isSingle || entry.architecture === name);
  const hasHypothetical = designs.some(isHypothetical);
  const isGeneral = assessment.classes.length <= recommendation.by_class.length;
  const goal = { targets: goalText(), scope: say(isGeneral ? 'scope-tested' : 'scope-named') };
  const none = make('b', say(hasHypothetical ? 'no-deployable' : 'none-meets', goal));
  const restores = assessment.restore_limits
    .filter(limit => beyond.includes(limit.class))
    .map(({ class: key, rto }) =>
      say('beyond-restore', { key, name: say('class.' + key), rto: formatFigure(rto) }),
    );
  if (!verdict) return [none, ...restores];

  const values = {
    ...goal,
    design: called(verdict.architecture),
    classes: formatClasses(missedClasses(verdict)),
    cost: formatMoney(verdict.total_cost),
  };
  const cost = say(currentTargets.downtime_cost ? 'costs-with-downtime' : 'costs-a-year', values);
  if (recommendation.design && recommendation.max_runs && !recommendation.firm)
    return [make('b', say('not-firm', values)), cost];
  const cheapest = hasHypothetical ? 'cheapest-deployable' : 'cheapest-meets';
  if (recommendation.design || (hasHypothetical && isSingle && isPass(verdict.verdict)))
    return [make('b', say(isSingle ? 'one-meets' : cheapest, values)), cost];

  if (recommendation.for_tested_services)
    return [none, untestedText(verdict.untested_services), say('for-tested', values)];
  if (others?.design) return [none, ...restores, make('b', say('for-others', values)), cost];
  if (!verdict.misses.length) return [none];
  if (isSingle) return [make('b', say('one-misses', values)), ...restores];
  return [none, ...restores, say('closest', values)];
}

/** Says whether the choice is confirmed. @param {Recommendation} recommendation */
function confidenceText(recommendation) {
  if (!areSet(currentTargets)) return null;
  const { design, firm, contenders } = recommendation.for_other_classes ?? recommendation;
  const { share_percent: share, level_percent: level } = currentTargets.confidence;
  const chosen = recommendation.designs.find(entry => entry.architecture === design);
  const open = chosen?.unconfirmed.find(one => !recommendation.beyond_restore.includes(one.class));

  const key = firm ? 'firm' : open ? 'provisional' : 'confirmed';
  const sentences = chosen ? [say(key, { share, level, runs: open?.runs ?? 0 })] : [];
  if (contenders.length)
    sentences.push(say('contenders', { names: contenders.map(called).join(say('comma')) }));
  return sentences.length ? make('p', sentences.join(' ')) : null;
}

/** @param {Recommendation} recommendation */
function divergenceWarning(recommendation) {
  const design = assessment.designs.find(one => one.architecture === namedDesign(recommendation));
  const risk = design?.split_brain[0];
  if (!design || risk?.grade !== 3) return null;
  const names = { design: called(design.architecture), disaster: named('disaster.', risk.disaster) };
  const warning = say('diverges', { ...risk, ...names });
  return make('p', [warning, ' ', named('mitigation.', risk.mitigation)], 'bad');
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
