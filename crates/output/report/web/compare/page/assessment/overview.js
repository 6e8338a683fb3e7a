// The table on the first screen: one row per design.

/** What the headline RTO and RPO describe: the worst failure, except in a choice of DR design. */
const headlineScope = assessment.designs.some(design => design.hypothetical)
  ? 'worst'
  : (['site', 'region'].find(name => assessment.classes.includes(name)) ?? 'worst');

const designsByCost = [...assessment.designs].sort(
  (left, right) => left.annual_cost - right.annual_cost,
);

/**
 * The worst figures and verdicts among some cells, for one service or for all.
 * @param {AssessedCell[]} candidates
 * @param {string | null} service
 * @returns {JudgedOutcome | null}
 */
function worstOutcome(candidates, service) {
  const found = candidates.flatMap(cell => {
    const { rto, rpo, headline } = (service === null ? cell : cell.services[service]) ?? {};
    if (!rto || !rpo) return [];
    const verdicts = MEASURES.map(key =>
      // A service that only reads has no RPO of its own.
      headline && !(service && key === 'rpo' && rpo.kind === 'no-writes')
        ? lookUp(headline, key, targetFor(currentTargets, key, cell.class))
        : 'met',
    );
    return { rto: headline?.rto.tail ?? rto, median: headline?.rto.median, rpo, verdicts };
  });
  if (!found.length) return null;

  const [rto, rpo] = MEASURES.map(key => found.map(entry => entry[key]).sort(worstFirst)[0]);
  return {
    rto,
    rpo,
    median: found.flatMap(entry => entry.median ?? []).sort(worstFirst)[0],
    verdicts: MEASURES.map((_, index) => worstVerdict(found.map(entry => entry.verdicts[index]))),
    hasTarget: candidates.some(cell => covers(currentTargets, String(cell.class))),
  };
}

/** @param {Design} design */
function headlineOutcome({ architecture, site_loss }) {
  const own = cellsOfDesign(architecture).filter(cell =>
    headlineScope === 'worst' ? cell.class : cell.class === site_loss?.class,
  );
  return worstOutcome(own, null);
}

/** Marks a figure that misses its target. @param {JudgedOutcome} outcome @param {Measure} measure */
function judgedFigure(outcome, measure) {
  const [figure, verdict] = [outcome[measure], outcome.verdicts[MEASURES.indexOf(measure)]];
  const mark = isPass(verdict) ? '' : verdict === 'unknown' ? '\u00a0?' : '\u00a0✗';
  return make('b', formatFigure(figure) + mark, mark || figure.kind === 'permanent' ? 'bad' : '');
}

/** @param {string} design @param {Recommendation | null} recommendation */
function verdictLabel(design, recommendation) {
  const verdict = recommendation?.designs.find(entry => entry.architecture === design);
  if (!recommendation || !verdict) return null;
  const isContender = recommendation.max_runs && recommendation.contenders.includes(design);
  if (verdict.verdict === 'met' || (isPass(verdict.verdict) && !isContender)) {
    const isPick = recommendation.design === design && designs.length > 1;
    const text = say(isPick ? 'verdict-cheapest' : 'verdict-meets');
    return make('small', [text, verdict.verdict === 'met' ? '' : say('so-far')], 'verdict good');
  }
  if (verdict.untested_services.length && !verdict.misses.length)
    return make('small', untestedText(verdict.untested_services), 'verdict bad');

  const open = verdict.misses.length ? verdict.misses : verdict.unconfirmed;
  const missed = unique(open.map(miss => miss.class));
  const key = isContender || verdict.verdict === 'unknown' ? 'verdict-undecided' : 'verdict-misses';
  const counts = { count: missed.length, of: recommendation.by_class.length };
  const classes = missed.length > 2 ? say('class-count', counts) : formatClasses(missed);
  return make('small', say(key, { classes }), 'verdict bad');
}

/** The runs per design and disaster, in ascending order. */
const runCounts = assessment.cells
  .filter(cell => cell.status === 'assessed')
  .map(cell => cell.headline?.rto.runs ?? data.summary.runs)
  .sort((left, right) => left - right);

/** @param {Design} design */
function splitBrainLabel({ split_brain: risks, classes }) {
  if (!classes.length) return '–';
  const risk = risks.find(isHazard);
  if (!risk) return say(risks.length ? 'no-harm' : 'grade.0');
  return [
    make('a', say('grade.' + risk.grade), risk.grade > 1 ? 'bad' : '', { href: '#split-brain' }),
    make('small', say('runs-of', { runs: risk.runs, of: risk.of })),
  ];
}

/** @param {Design} design */
function availabilityLabel({ headline }) {
  if (headline.availability_ppm === null) return '–';
  return [
    formatAvailability(headline.availability_ppm, false),
    make('small', say('down-a-year', { time: span(headline.annual_downtime_s ?? 0) })),
  ];
}

const hasTiers = assessment.designs.some(design => design.headline.tier !== null);

/** @param {Design} design */
const tierLabel = ({ headline: { tier } }) => (tier === null ? '–' : tier || say('no-tier'));

/** @param {Latency | undefined} latency */
function latencyLabel(latency) {
  if (!latency) return '–';
  const [p50, p99] = [latency.p50_s, latency.p99_s].map(seconds =>
    seconds < 0.1 ? (seconds * 1000).toFixed(2) : formatEstimate(seconds * 1000),
  );
  return [`${p50}\u00a0ms`, make('small', `p99\u00a0${p99}\u00a0ms`)];
}

/** @param {Design} design */
const messageLabel = ({ messages_per_write: count }) =>
  count === null ? null : make('small', say('messages-per-write', { count: count.toFixed(1) }));

/** @param {Design} design @param {number} index @param {Recommendation | null} recommendation */
function overviewRow(design, index, recommendation) {
  const outcome = headlineOutcome(design);
  const percent = Number((100 * (design.permanent_loss_probability ?? 0)).toPrecision(2));
  const isLost = outcome?.rpo.kind === 'permanent';
  const total = formatEstimate(totalCost(design, currentTargets));
  return [
    [
      make('span', index + 1, `marker ${markerClass(design, recommendation)}`),
      designLink(design.architecture),
      verdictLabel(design.architecture, recommendation),
    ],
    [
      outcome ? judgedFigure(outcome, 'rto') : '–',
      outcome?.median ? make('small', `p50\u00a0${formatFigure(outcome.median)}`) : null,
    ],
    [
      outcome ? judgedFigure(outcome, 'rpo') : '–',
      design.permanent_loss_probability
        ? make('small', say(isLost ? 'percent-a-year' : 'loss-a-year', { percent }))
        : null,
    ],
    splitBrainLabel(design),
    availabilityLabel(design),
    [latencyLabel(design.write_latency[0]), headlineScope === 'worst' ? messageLabel(design) : null],
    [
      make('b', design.annual_cost ? formatEstimate(design.annual_cost) : '–'),
      currentTargets.downtime_cost ? make('small', say('with-downtime', { total })) : null,
      hasTiers ? make('small', [say('tier'), say('colon'), tierLabel(design)]) : null,
    ],
  ];
}

/** Names the disaster that limits the best availability. */
function mainCauseText() {
  const best = Math.max(...designsByCost.map(design => design.headline.availability_ppm ?? 0));
  const design = designsByCost.find(entry => entry.headline.availability_ppm === best);
  const cause = design?.main_downtime_cause;
  return cause ? say('basis-availability', { disaster: named('disaster.', cause) }) + ' ' : '';
}

/** @param {Recommendation | null} recommendation */
function renderOverview(recommendation) {
  const rated = assessment.cells.filter(cell => cell.per_year !== null && cell.rto);
  const count = unique(rated.map(cell => cell.disaster)).length;
  const headings = [
    say('design'),
    ...[`RTO\u00a0${tailName}`, 'RPO'].map(measure => say('headline.' + headlineScope, { measure })),
    say('split-brain'),
    say(count ? 'availability-tested' : 'availability', { count }),
    say('latency'),
    say('cost-a-year', { currency: assessment.currency }),
  ];
  const rows = designsByCost.map((design, index) => overviewRow(design, index, recommendation));
  fill('overview', [dataTable(headings, rows, 'overview'), recoveryChart(recommendation)]);

  /** @param {'stored_tb' | 'changed_tb_per_day'} key */
  const volume = key => unique(designsByCost.map(design => formatNumber(design[key]))).join(' / ');
  const runs = unique([runCounts.at(0), runCounts.at(-1)]).join('–') || data.summary.runs;
  const timed = designsByCost.flatMap(({ write_latency: [first] }) =>
    first ? named('service.', first.service) : [],
  );
  fill('basis', [
    ['rto', 'rpo', 'split'].map(term => [
      make('b', say('term.' + term)),
      `${say('colon')}${term === 'rto' ? levelText() : say('short.' + term)} `,
    ]),
    say('basis-runs', { runs, tail: tailName }),
    ' ',
    count > 1 ? mainCauseText() : '',
    timed.length ? say('basis-latency', { services: unique(timed).join(' / ') }) + ' ' : '',
    designsByCost.some(design => design.stored_tb)
      ? say('basis-data', { stored: volume('stored_tb'), changed: volume('changed_tb_per_day') })
      : '',
    ' ',
    make('a', say('see-assumptions'), '', { href: '#assumptions' }),
  ]);
}
