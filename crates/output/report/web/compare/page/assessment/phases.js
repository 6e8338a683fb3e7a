// The top of a cell's drill-down: how its RTO and RPO add up.

/** The key of the text for each basis. */
const PHASE_BASES = { simulated: 'simulated', computed: 'computed', assumed: 'basis.assumed' };

/** @param {Phase} phase */
const phaseRow = ({ name, s, computed, basis }) =>
  make('tr', [
    make('td', computed ? named('computed.', name) : named('phase.', name)),
    make('td', say(PHASE_BASES[basis]), 'faint'),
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
      const unit = translated(worst.unit);
      return make('p', say('destroyed', { ...worst, unit, lost, total, runs, of }), 'bad');
    });

/**
 * The figures that the matrix shows for a cell, with their phases.
 * @param {AssessedCell} cell
 * @param {string | null} service Null for all services.
 */
function breakdownRows(cell, service) {
  const [outcome, worst] = [service, null].map(scope => worstOutcome([cell], scope));
  if (!outcome || !worst) return null;
  // The phases are those of the worst service, and would not add up to another's figure.
  const rtoPhases = outcome.rto.s === worst.rto.s ? cell.headline_phases : [];
  const rpoPhases = outcome.rpo.s === worst.rpo.s ? cell.rpo_phases : [];
  const fullRecovery = service === null ? cell.rto : cell.services[service].rto;
  return [
    figureRow(`${say('term.rto')} ${tailName}`, outcome.rto, rtoPhases),
    outcome.median ? figureRow(`${say('term.rto')} p50`, outcome.median, []) : null,
    fullRecovery && !isStrict ? figureRow(`${say('full-recovery')} p95`, fullRecovery, []) : null,
    figureRow(say('term.rpo'), outcome.rpo, rpoPhases),
  ];
}

/** Like the matrix, it gives the worst grade of any service. @param {AssessedCell} cell */
function splitBrainLine(cell) {
  const risk = splitBrainOf(cell);
  if (!risk) return null;
  const grade = say('grade.' + risk.grade);
  const finding = say(isHazard(risk) ? 'split-found' : 'split-harmless', { ...risk, grade });
  return make('p', finding, risk.grade > 1 ? 'bad' : '');
}

/**
 * @param {number} index The cell's position in the summary.
 * @param {string | null} service Null for all services.
 */
function cellBreakdown(index, service) {
  const cell = assessment.cells[index];
  const { resynchronisation_s: time, protected_again: exposure, detection_delay_s: delay } = cell;
  const reason = unknownReason(cell);
  const unknown = reason && [say('figure.unknown'), say('colon'), translated(reason)];
  return make('div', [
    make('table', breakdownRows(cell, service), 'numbers breakdown'),
    splitBrainLine(cell),
    unknown ? make('p', unknown, 'bad sentence') : null,
    delay ? make('p', say('detection-delay', { time: span(delay) })) : null,
    make('ul', impactList(cell)),
    destroyedData(cell),
    time ? make('p', say('resynchronisation', { time: span(time) }), 'faint') : null,
    exposure ? make('p', say('protected-again', { time: formatFigure(exposure) }), 'faint') : null,
  ]);
}

/** The shortest outage that a service's probes detect. @param {number} index @param {string} name */
const resolutionOf = (index, name) => assessment.cells[index].services[name]?.resolution_s;
