// RTO and RPO by failure class. A class expands to its disasters, and a disaster's cell opens.

/** @typedef {{ design: string, service: string | null, label: string }} Column */

/** @param {string} disaster */
const classOf = disaster =>
  assessment.cells.find(cell => cell.disaster === disaster && cell.class)?.class ?? 'other';

/** A disaster's class can differ between designs. @param {AssessedCell} cell */
const groupOf = cell => cell.class ?? classOf(cell.disaster);

const matrixGroups = unique([...assessment.classes, ...assessment.cells.map(groupOf)]);
const expandedGroups = new Set(matrixGroups.length === 1 ? matrixGroups : []);

/** Designs, or the services of a single design. @returns {Column[]} */
const matrixColumns = () =>
  alone
    ? services.map(service => ({ design: designs[0], service, label: named('service.', service) }))
    : designsByCost.map(({ architecture: design }) => ({
        design,
        service: state.service,
        label: called(design),
      }));

const hasTimeTargets = () => areSet(currentTargets);

/** Without targets, the shade shows only the size of the RTO. @param {JudgedOutcome} outcome */
function shadeOf(outcome) {
  if (hasTimeTargets()) {
    const verdict = worstVerdict(outcome.verdicts);
    if (!outcome.hasTarget) return '';
    return isPass(verdict) ? 'met' : verdict === 'unknown' ? 'undecided' : 'missed';
  }
  if (outcome.rto.s === null) return 'undecided';
  return outcome.rto.s <= 600 ? 'fast' : outcome.rto.s <= 14400 ? 'medium' : 'slow';
}

/**
 * The worst of some cells in one column.
 * @param {AssessedCell[]} candidates
 * @param {Column} column
 * @param {boolean} isCheapest
 */
function matrixCell(candidates, { design, service, label }, isCheapest) {
  const own = candidates.filter(cell => cell.architecture === design);
  const outcome = worstOutcome(own, service);
  const indexes = own.map(cell => assessment.cells.indexOf(cell));
  const href = `#c${indexes[0]}${service ? '-' + service : ''}`;
  if (!outcome) {
    const reason = cells[indexes[0]]?.not_applicable;
    const content =
      own[0]?.status === 'not-injected'
        ? make('a', say('no-timely-fault'), '', { href })
        : make('div', [say('not-applicable'), reason ? make('small', lacks(reason)) : null]);
    return make('td', content, 'lacking', { 'data-label': label });
  }
  const grade = Math.max(...own.map(hazardGrade));
  const missesObjective = indexes.some(index => cells[index].objectives_missed.length);
  const isDegraded = own
    .flatMap(cell => Object.entries(cell.services))
    .some(([name, figures]) => (service ?? name) === name && figures.impact.degraded_runs);
  const delay = Math.max(...own.map(cell => cell.detection_delay_s ?? 0));
  const content = [
    MEASURES.map(key =>
      make('span', [make('abbr', key.toUpperCase()), ' ', judgedFigure(outcome, key)]),
    ),
    delay ? make('small', say('redo-writes', { time: span(delay) })) : null,
    grade ? make('small', say('grade.' + grade), grade > 1 ? 'bad' : '') : null,
    isDegraded && !isStrict ? make('small', say('degraded'), 'screen-only') : null,
    missesObjective ? make('small', say('missed'), 'bad') : null,
    isCheapest ? make('small', say('class-cheapest'), 'good') : null,
  ];
  const box = own.length === 1 ? make('a', content, '', { href }) : make('div', content);
  return make('td', box, `shade ${shadeOf(outcome)}`, { 'data-label': label });
}

/** @param {string} name @param {Recommendation | null} recommendation */
function matrixGroup(name, recommendation) {
  const columns = matrixColumns();
  const members = assessment.cells.filter(cell => groupOf(cell) === name);
  const rows = groupBy(members, cell => cell.disaster).map(row => {
    const heading = make('th', named('disaster.', row[0].disaster), '', { scope: 'row' });
    return make('tr', [heading, columns.map(column => matrixCell(row, column, false))], 'disaster');
  });
  const toggle = make('button', `${say('class.' + name)} (${rows.length})`, '', {
    type: 'button',
    'aria-expanded': expandedGroups.has(name),
  });
  const pick = recommendation?.by_class.find(entry => entry.class === name)?.design;
  const worst = columns.map(column =>
    matrixCell(members, column, designs.length > 1 && !column.service && column.design === pick),
  );
  const head = make('tr', [make('th', toggle, '', { scope: 'row' }), worst], 'group');
  const body = make('tbody', [head, rows], expandedGroups.has(name) ? 'expanded' : '');
  head.onclick = ({ target }) => {
    if (target instanceof Element && target.closest('a')) return;
    if (!expandedGroups.delete(name)) expandedGroups.add(name);
    toggle.setAttribute('aria-expanded', String(body.classList.toggle('expanded')));
  };
  return body;
}

/** @param {Recommendation | null} recommendation */
function renderMatrix(recommendation) {
  const headings = [say('failure-class'), ...matrixColumns().map(column => column.label)];
  const head = make('tr', headings.map(text => make('th', text, '', { scope: 'col' })));
  const groups = matrixGroups.map(name => matrixGroup(name, recommendation));
  const table = make('table', [make('thead', head), groups], 'matrix');
  const shades = hasTimeTargets() ? ['met', 'missed', 'undecided'] : ['fast', 'medium', 'slow'];
  const legend = shades.map(shade =>
    make('span', [make('i', '', `shade ${shade}`), say('shade.' + shade)]),
  );
  fill('matrix', [
    make('h2', say('by-class')),
    make('p', [say('matrix-intro'), ' ', make('span', say('matrix-help'), 'screen-only')], 'faint'),
    switches(),
    make('div', table, 'wide'),
    make('p', legend, 'key'),
  ]);
  fill('appendix', [make('h1', say('appendix')), make('h2', say('costs')), table.cloneNode(true)]);
}
