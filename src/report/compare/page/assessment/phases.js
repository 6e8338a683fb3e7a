// The top of a cell's drill-down: how its RTO and RPO add up.

/** @param {Phase} phase */
const phaseRow = ({ name, s, computed }) =>
  make('tr', [
    make('td', computed ? named('computed.', name) : named('phase.', name)),
    make('td', say(computed ? 'computed' : 'simulated'), 'faint'),
    make('td', span(s)),
  ]);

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
  const rows = outcomesOf(cell, null).flatMap(outcome =>
    MEASURES.map(measure => [
      make('tr', [
        make('th', make('b', say('term.' + measure)), '', { colspan: 2 }),
        make('td', make('b', formatFigure(outcome[measure]))),
      ]),
      cell[`${measure}_phases`].filter(phase => phase.s >= 0.005).map(phaseRow),
    ]),
  );
  const time = cell.resynchronisation_s;
  return make('div', [
    make('table', rows, 'numbers breakdown'),
    destroyedData(cell),
    time ? make('p', say('resynchronisation', { time: span(time) }), 'faint') : null,
    make('h3', say('simulated-runs')),
    make('p', say('simulated-only'), 'faint'),
  ]);
}

/** The shortest outage that a service's probes detect. @param {number} index @param {string} name */
const resolutionOf = (index, name) => assessment.cells[index].services[name]?.resolution_s;
