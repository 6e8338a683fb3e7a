// Formats figures, tables and bars, for the comparison and the plan.

/** @template Item @param {Item[]} items */
const unique = items => [...new Set(items)];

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

/** @param {string[]} classes */
const formatClasses = classes => classes.map(name => say('class.' + name)).join(say('comma'));

/** @param {Figure} figure */
function formatFigure({ kind, s }) {
  if (s === null || kind === 'no-writes') return say('figure.' + kind);
  if (kind === 'below') return `<\u00a0${span(s)}`;
  return span(s);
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

/** @param {{ className: string, size: number, title: string }[]} parts */
function stackedBar(parts) {
  const segments = parts.map(({ className, size, title }) =>
    make('i', '', className, { style: `flex-grow: ${size}`, title }),
  );
  return make('div', segments, 'phases');
}
