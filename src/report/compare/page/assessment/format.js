// Formats the assessment's names, figures and tables.

const assessment = data.summary.assessment;
/** @type {Measure[]} */
const MEASURES = ['rto', 'rpo'];

/** @param {string} design */
const isHypothetical = design =>
  assessment.designs.some(entry => entry.architecture === design && entry.hypothetical);

/** @param {string} design */
const called = design =>
  named('design.', design) + (isHypothetical(design) ? say('hypothetical') : '');

/** @param {string} design */
const designLink = design =>
  make('a', called(design), '', { href: `#d${designs.indexOf(design)}`, title: design });

/** @param {string} design */
const cellsOfDesign = design => assessment.cells.filter(cell => cell.architecture === design);

/** @param {Figure} left @param {Figure} right */
function worstFirst(left, right) {
  const openEnded = ['unknown', 'unbounded', 'permanent'];
  return (
    openEnded.indexOf(right.kind) - openEnded.indexOf(left.kind) ||
    Number(right.s) - Number(left.s) ||
    Number(left.kind === 'no-writes') - Number(right.kind === 'no-writes')
  );
}

/** @param {number} value */
const formatNumber = value => value.toLocaleString(state.language);

/** Rounds to three digits, since prices and frequencies are estimates. @param {number} value */
const formatEstimate = value =>
  value.toLocaleString(state.language, { maximumSignificantDigits: 3 });

/** @param {number} amount */
const formatMoney = amount => `${formatEstimate(amount)}\u00a0${assessment.currency}`;

/** Never shows 100 %. @param {number} ppm @param {boolean} isUpperBound */
const formatAvailability = (ppm, isUpperBound) =>
  `${isUpperBound ? '≤\u00a0' : ''}${(Math.min(ppm, 999999) / 10000).toFixed(4)}\u00a0%`;

/** @param {string[]} classes */
const formatClasses = classes => classes.map(name => say('class.' + name)).join(say('comma'));

/** @param {Figure} figure */
function formatFigure({ kind, s }) {
  if (s === null || kind === 'no-writes') return say('figure.' + kind);
  if (kind === 'below') return `<\u00a0${span(s)}`;
  return s ? span(s) : '0';
}

/**
 * Groups items by a key, in order of first appearance.
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => string} keyOf
 */
const groupBy = (items, keyOf) =>
  unique(items.map(keyOf)).map(key => items.filter(item => keyOf(item) === key));

/**
 * A table whose first column names the row. On a phone, each cell shows its column's heading.
 * @param {string[]} headings
 * @param {Content[][]} rows
 * @param {string} className
 */
function dataTable(headings, rows, className) {
  const body = rows.map(([name, ...values]) =>
    make('tr', [
      make('th', name, '', { scope: 'row' }),
      values.map((value, index) => make('td', value, '', { 'data-label': headings[index + 1] })),
    ]),
  );
  const head = make('tr', headings.map(text => make('th', text, '', { scope: 'col' })));
  const table = make('table', [make('thead', head), make('tbody', body)], `costs ${className}`);
  return make('div', table, 'wide');
}

/** Replaces the content of an element. @param {string} id @param {Content} content */
function fill(id, content) {
  $(id).replaceChildren(...make('div', content).childNodes);
}
