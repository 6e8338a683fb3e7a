// The top of a cell's drill-down: how its RTO and RPO add up.

/** @param {Phase} phase */
const phaseRow = ({ name, s, computed }) =>
  make('tr', [
    make('td', computed ? named('computed.', name) : named('phase.', name)),
    make('td', say(computed ? 'computed' : 'simulated'), 'faint'),
    make('td', span(s)),
  ]);

/** @param {string} title @param {Figure} figure @param {Phase[]} phases */
const figureRow = (title, figure, phases) => [
  make('tr', [
    make('th', make('b', title), '', { colspan: 2 }),
    make('td', make('b', formatFigure(figure))),
  ]),
  ...phases.filter(phase => phase.s >= 0.005).map(phaseRow),
];

/** @param {AssessedCell} cell */
const destroyedData = cell =>
  (data.summary.destroyed_data ?? [])
    .filter(loss => loss.architecture === cell.architecture && loss.disaster === cell.disaster)
    .map(({ runs, of, worst }) => {
      const [lost, total] = [worst.lost, worst.total].map(formatNumber);
      return make('p', say('destroyed', { ...worst, lost, total, runs, of }), 'bad');
    });

/** @param {number} index The cell's position in the summary. */
function cellBreakdown(index) {
  const cell = assessment.cells[index];
  const outcome = worstOutcome([cell], null);
  const rows = outcome && [
    figureRow(`${say('term.rto')} ${tailName}`, outcome.rto, cell.headline_phases),
    cell.rto && !isStrict ? figureRow(`${say('full-recovery')} p95`, cell.rto, []) : null,
    figureRow(say('term.rpo'), outcome.rpo, cell.rpo_phases),
  ];

  const { resynchronisation_s: time, protected_again: exposure, detection_delay_s: delay } = cell;
  const reason = unknownReason(cell);
  return make('div', [
    make('table', rows, 'numbers breakdown'),
    reason ? make('p', [say('figure.unknown'), say('colon'), reason], 'bad sentence') : null,
    delay ? make('p', say('detection-delay', { time: span(delay) })) : null,
    make('ul', impactList(cell)),
    destroyedData(cell),
    time ? make('p', say('resynchronisation', { time: span(time) }), 'faint') : null,
    exposure ? make('p', say('protected-again', { time: formatFigure(exposure) }), 'faint') : null,
    make('h3', say('simulated-runs')),
    make('p', say('simulated-only'), 'faint'),
  ]);
}

/** The shortest outage that a service's probes detect. @param {number} index @param {string} name */
const resolutionOf = (index, name) => assessment.cells[index].services[name]?.resolution_s;
