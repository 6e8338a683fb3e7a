// The lists of the critical paths' steps and of the events. Their rows can be selected.

/** A step with at least this share of its path is emphasized. */
const MAJOR_SHARE = 0.05;
/** The characters of a message's fields that a row shows. The panel has all. */
const FIELDS_MAX = 70;

/** The row of each step and event, for a click on the diagram. @type {Map<object, HTMLElement>} */
const rowOf = new Map();

/** Scrolls a row's list, but not the page, until the row is visible. @param {HTMLElement} row */
function reveal(row) {
  const list = row.closest('.rows');
  if (!list) return;
  const [inner, outer] = [row.getBoundingClientRect(), list.getBoundingClientRect()];
  list.scrollTop += Math.min(inner.top - outer.top, 0) + Math.max(inner.bottom - outer.bottom, 0);
}

/** @param {Content[]} cells @param {string} className @param {() => Choice} choose */
function selectableRow(cells, className, choose) {
  const row = make('tr', cells.map(cell => make('td', cell)), className, { tabindex: -1 });
  row.onclick = () => {
    // A list is one stop of the Tab key, at its last selected row.
    row.parentElement?.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
    row.tabIndex = 0;
    select({ ...choose(), row });
    reveal(row);
  };
  return row;
}

/** @param {HTMLElement[]} rows @param {string} label */
function selectableList(rows, label) {
  if (rows.length) rows[0].tabIndex = 0;
  const body = make('tbody', [rows]);
  body.onkeydown = event => {
    const at = rows.findIndex(row => row === event.target);
    /** @type {Record<string, number>} */
    const moves = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: rows.length - 1 };
    const to = event.key === 'Enter' || event.key === ' ' ? at : moves[event.key];
    if (to === undefined) return;
    event.preventDefault();
    rows[to]?.focus();
    rows[to]?.click();
  };
  return make('div', make('table', body, '', { role: 'grid', 'aria-label': label }), 'rows');
}

/** What a step waited for, without the name of its process. @param {PathStep} step */
function stepText([, lane, , , label]) {
  const prefix = `${data.lanes[lane].name}: `;
  return label.startsWith(prefix) ? label.slice(prefix.length) : label;
}

/** @param {PathStep} step @returns {Choice} */
function stepChoice(step) {
  const [from, to, start, end, , fields, refusal] = step;
  const choice = {
    at: end,
    title: `${fullName(to)}: ${stepText(step)}`,
    text: `${span((end - start) / 1e6)} of the critical path, until ${seconds(end / 1e6, 6)}`,
    lanes: [from, to],
  };
  if (from === to || messagesAt(choice).some(message => message.from === from)) return choice;
  // The page's list of messages ended earlier, but the step has its own.
  const [sent, read, kind] = [start / 1e6, end / 1e6, stepText(step)];
  return { ...choice, messages: [{ sent, read, from, to, kind, fields, refusal }] };
}

/** @param {{ omitted: number, steps: PathStep[] }} path @param {string} service */
function pathSection({ omitted, steps }, service) {
  const total = steps[steps.length - 1][3] - steps[0][2];
  const rows = steps.map(step => {
    const [from, to, start, end, , fields, refusal] = step;
    const names = [...new Set([from, to])].map(lane => data.lanes[lane].name).join(' → ');
    const brief = FIELDS_MAX < fields.length ? fields.slice(0, FIELDS_MAX) + '…' : fields;
    const what = [stepText(step), ' ', make('span', brief, 'faint'), ' ', refusal];
    const cells = [seconds(end / 1e6), span((end - start) / 1e6), names, what];
    const isMajor = MAJOR_SHARE * total <= end - start;
    const row = selectableRow(cells, isMajor ? 'major' : '', () => stepChoice(step));
    rowOf.set(step, row);
    return row;
  });
  const title = `Critical path of ${service}`;
  const shortened = omitted ? ` The ${omitted} shortest steps are left out.` : '';
  const hint = 'Each row gives the end of a step and its duration. The longest steps are bold.';
  return [make('h2', title), make('p', hint + shortened, 'hint'), selectableList(rows, title)];
}

/** @param {StoryLine} line @returns {Choice} */
function eventChoice([at, who, what]) {
  const lane = data.lanes.findIndex(one => one.name === who);
  const title = `${lane < 0 ? who : fullName(lane)}: ${what}`;
  return { at, title, lanes: lane < 0 ? [] : [lane] };
}

/** @param {StoryLine[]} lines @param {string} label */
function eventList(lines, label) {
  const onset = Math.min(...faults.map(fault => fault.at_s));
  const rows = lines.map(line => {
    const [at, who, what, weight] = line;
    const s = at / 1e6;
    const cells = [seconds(s), onset < s ? '+' + (s - onset).toFixed(3) : '', who, what];
    const row = selectableRow(cells, weight, () => eventChoice(line));
    rowOf.set(line, row);
    return row;
  });
  return selectableList(rows, label);
}

function fillLists() {
  data.paths.forEach((path, service) => {
    if (path.steps.length) $('steps').append(...pathSection(path, services[service][0]));
  });

  const events = make('div', []);
  const all = make('input', [], '', { type: 'checkbox' });
  const fill = () => {
    const lines = data.story.filter(line => all.checked || line[3] !== 'detail');
    const list = eventList(lines, 'Events');
    events.replaceChildren(list);
    // The start-up is rarely of interest.
    const fault = list.querySelector('.fault');
    if (fault instanceof HTMLElement) list.scrollTop = fault.offsetTop;
  };
  all.onchange = fill;
  $('story').append(make('h2', 'Events'), make('label', [all, ' Show all events'], 'faint'), events);
  fill();
  if (!data.led_to.length) return;
  const title = 'Events leading to the first violation';
  const hint = make('p', 'Routine events are omitted.', 'hint');
  $('story').prepend(make('h2', title), hint, eventList(data.led_to, title));
}
