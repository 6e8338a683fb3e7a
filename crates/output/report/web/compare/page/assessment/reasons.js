// What supports the conclusion: misses or trade-offs, split-brain risks and sensitive assumptions.

/**
 * One line per distinct text, after the failure classes that it applies to.
 * @template {{ class: string }} Item
 * @param {Item[]} items
 * @param {(item: Item) => string} describe
 */
function linesByClass(items, describe) {
  const lines = groupBy(items, item => item.class).map(group => ({
    name: group[0].class,
    text: unique(group.map(describe)).join(say('semicolon')),
  }));
  return groupBy(lines, line => line.text).map(group => {
    const classes = formatClasses(group.map(line => line.name));
    return make('div', [make('b', classes), say('colon'), group[0].text], 'sentence');
  });
}

/** @param {Miss} miss */
function describeMiss(miss) {
  const { measure, value, by_s, text, verdict, permanent_loss, lasts_whole_fault } = miss;
  if (measure === 'untested') return say('not-run');
  if (permanent_loss) return say('figure.permanent');
  const subject = value
    ? `${measure.toUpperCase()} ${formatFigure(value)}`
    : translated(String(text), say('own-objectives'));
  if (verdict === 'unknown' && miss.unknown_because)
    return say('miss-undecided-because', { subject, reason: translated(miss.unknown_because) });
  if (verdict === 'unknown') return say('miss-undecided', { subject });
  if (lasts_whole_fault) return say('whole-fault');
  if (verdict !== 'missed') return subject + say('so-far');
  return by_s ? say('miss-by', { subject, by: span(by_s) }) : subject;
}

/**
 * The RTO leads with the percentile that the tables show. The change itself holds the medians.
 * @param {Change} change
 * @param {string[]} pair The cheaper design and the dearer one.
 */
function describeChange({ class: failureClass, measure, from, to }, pair) {
  const change = `${formatFigure(from)} → ${formatFigure(to)}`;
  if (measure === 'rpo') return `RPO ${change}`;
  const tails = pair.map(design => {
    const own = cellsOfDesign(design).filter(cell => cell.class === failureClass);
    const outcome = worstOutcome(own, null);
    return outcome ? formatFigure(outcome.rto) : '–';
  });
  return `RTO\u00a0${tailName} ${tails.join(' → ')} (p50\u00a0${change})`;
}

/** @param {Recommendation} recommendation */
function missesSection(recommendation) {
  const rows = designsByCost.map(design => {
    const { misses } = recommendation.designs[assessment.designs.indexOf(design)];
    const met = verdictLabel(design.architecture, recommendation);
    const name = designLink(design.architecture);
    return [name, misses.length ? linesByClass(misses, describeMiss) : met];
  });
  return [make('h2', say('misses')), dataTable([say('design'), say('missed-targets')], rows, '')];
}

/** Reports a write latency over a quarter higher. @param {string} base @param {string} step */
function latencyPenalty(base, step) {
  const [before, after] = [base, step].map(
    name => assessment.designs.find(design => design.architecture === name)?.write_latency[0],
  );
  if (!before || before.service !== after?.service || after.p50_s <= 1.25 * before.p50_s) return [];
  const [from, to] = [before, after].map(latency => formatEstimate(1000 * latency.p50_s));
  return [make('div', [make('b', say('latency')), say('colon'), `${from} → ${to}\u00a0ms`])];
}

function tradeOffSection() {
  const rows = assessment.trade_off.flatMap(({ architecture, over, extra_cost, gains, losses }) => {
    if (over === null) return [];
    /** @param {Change} change */
    const describe = change => describeChange(change, [over, architecture]);
    const worse = [...linesByClass(losses, describe), ...latencyPenalty(over, architecture)];
    const row = [
      [designLink(architecture), make('small', say('compared-with', { design: called(over) }))],
      `+${formatMoney(extra_cost)}`,
      gains.length ? linesByClass(gains, describe) : say('no-gain'),
      worse.length ? worse : '–',
    ];
    return [row];
  });
  const headings = ['design', 'extra-cost', 'better', 'worse'].map(key => say(key));
  return rows.length ? [make('h2', say('trade-off')), dataTable(headings, rows, '')] : null;
}

/** Shows each design's worst trigger per mitigation. The matrix has the others. */
function splitBrainSection() {
  const rows = designsByCost.flatMap(design => {
    const risks = design.split_brain.filter(isHazard);
    return groupBy(risks, risk => risk.mitigation).map(group => {
      const [{ grade, runs, of, disaster, mitigation }] = group;
      const count = unique(group.map(risk => risk.disaster)).length - 1;
      return [
        designLink(design.architecture),
        [say('grade.' + grade), make('small', say('runs-of', { runs, of }))],
        [named('disaster.', disaster), count ? make('small', say('and-more', { count })) : null],
        named('mitigation.', mitigation),
      ];
    });
  });
  const headings = ['design', 'effect', 'trigger', 'mitigation'].map(key => say(key));
  const runs = runCounts[0] || data.summary.runs;
  const percent = (100 * (1 - 0.05 ** (1 / runs))).toPrecision(2);
  return [
    make('h2', say('split-brain-risk'), '', { id: 'split-brain' }),
    rows.length ? dataTable(headings, rows, '') : make('p', say('no-split-brain')),
    make('p', say('split-brain-note', { runs, percent }), 'faint'),
  ];
}

/** @param {Recommendation | null} recommendation */
function sensitivitySection(recommendation) {
  const heading = make('h2', say('sensitivity'));
  if (!areOriginal(currentTargets)) return [heading, make('p', say('sensitivity-stale'), 'faint')];
  /** @param {string | null} design */
  const nameOf = design => (design === null ? say('no-design') : called(design));
  const effects = groupBy(assessment.sensitivity, entry =>
    JSON.stringify([entry.class, entry.from, entry.to]),
  );
  const items = effects.map(causes => {
    const [{ class: scope, from, to }] = causes;
    const step = from === null ? 'step-added' : to === null ? 'step-removed' : 'step-replaced';
    const values = {
      scope: scope === null ? say('all-classes') : say('class.' + scope),
      from: nameOf(from),
      to: nameOf(to),
    };
    const change = causes.map(({ assumption, factor }, index) => [
      index ? say('or') : '',
      make('b', `${named('assumption.', assumption)} × ${formatNumber(factor)}`),
    ]);
    return make('li', [change, say('colon'), say(recommendation ? 'pick-changes' : step, values)]);
  });
  return [heading, items.length ? make('ul', items) : make('p', say('sensitivity-none'))];
}

/** @param {Recommendation | null} recommendation */
function renderReasons(recommendation) {
  $('reasons').hidden = !assessment.classes.length;
  // The trade-off weighs only the worst service, which hides how many systems fail.
  const tradeOff = data.summary.planes.length ? null : tradeOffSection();
  fill('reasons', [
    recommendation ? missesSection(recommendation) : tradeOff,
    splitBrainSection(),
    recommendation || tradeOff ? sensitivitySection(recommendation) : null,
  ]);
}
