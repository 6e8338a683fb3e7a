// Matrix: the answer: every design under every disaster, or every service of a single design.

const cells = data.summary.cells.map((cell, at) => ({ ...cell, ...data.cells[at], at }));
const unique = names => [...new Set(names)];
const designs = unique(cells.map(cell => cell.architecture));
const disasters = unique(cells.map(cell => cell.disaster));
const services = unique(cells.flatMap(cell => Object.keys(cell.services)));
const standing = name => data.standings.find(one => one.architecture === name);
const cellOf = (design, disaster) =>
  cells.find(cell => cell.architecture === design && cell.disaster === disaster);
/** A single design is read service by service. */
const alone = designs.length === 1 && services.length > 1;

/** The service that is shown of a cell: the one chosen, else the one that suffers most. */
const shownOf = cell => state.service ?? cell.worst_service;

const steps = ['unnoticed', 'seconds', 'minutes', 'long', 'stale', 'lasting', 'damage'];
const worst = found => steps.findLast(step => found.includes(step));
/** What two acted for at once, as far as it can reach a service; all of it if none is named. */
const torn = (cell, name) =>
  Object.entries(cell.split_brain).filter(([, one]) => !name || one.services.includes(name));
const splitsOf = (cell, name) => torn(cell, name).map(([, one]) => one.severity);
/** Of a service and of what tore it meanwhile; of the whole design if none was chosen. */
const severity = (cell, service, name = state.service) =>
  worst([service.severity, ...(alone ? [] : splitsOf(cell, name))]);

const flag = (events, of, text, kind = 'bad') =>
  events ? make('em', `${text} ${events}/${of}`, kind) : null;

/** What an RTO does not say. */
function flags(service) {
  const { noticed, censored, fitful, partial, runs, lost, rpo_censored, half_there_runs, rto } =
    service;
  const unseen = rto.p50 && rto.p50.s === 0;
  const maxRpo = service.rpo.max?.s;
  return [
    unseen ? flag(noticed.events, noticed.of, say('noticed'), 'doubt') : null,
    flag(censored, runs, say('never-back')),
    flag(fitful, runs, say('fitful'), 'doubt'),
    flag(partial, runs, say('partial'), 'doubt'),
    flag(lost.events, lost.of, say('loses')),
    maxRpo ? make('em', `${say('rpo')} ${orMore(maxRpo, service.rpo_at_least)}`, 'bad') : null,
    flag(rpo_censored, runs, say('out-of-reach')),
    flag(half_there_runs, runs, say('halves')),
  ];
}

/** What is true of a cell beside an RTO. */
function flagsOfAll(cell) {
  const { passed, violated, inconclusive } = cell.verdicts;
  const unread = inconclusive <= cell.services[shownOf(cell)]?.rpo_censored; // said beside its RTO
  const gradeLabel = grade => say('split-brain') + say('colon') + say('grade.' + grade);
  return [
    ...splits(cell, state.service).map(([, grade, share, , s, open]) =>
      grade > 1
        ? flag(share.events, share.of, gradeLabel(grade))
        : flag(share.events, share.of, `${say('grade.1')} (${windowOf(s, open)})`, 'doubt'),
    ),
    cell.objectives_missed.length ? make('em', say('missed'), 'bad') : null,
    unread ? null : flag(inconclusive, passed + violated + inconclusive, say('inconclusive'), 'doubt'),
  ];
}

const windowOf = (s, open) => (open ? `>\u00a0${span(s)}` : s < 1 ? `<\u00a0${span(1)}` : span(s));

/** The worst split brain of a cell, if there was any: resource, grade, share, seed, window, if open. */
function splits(cell, name) {
  const longest = Math.max(...torn(cell, name).map(([, one]) => one.dual_belief_max_s));
  const open = torn(cell, name).some(([, one]) => one.dual_belief_censored);
  const found = torn(cell, name).flatMap(([resource, { grades, shown_by_seed }]) =>
    grades.map((share, grade) => [resource, grade, share, shown_by_seed, longest, open]),
  );
  return found
    .filter(([, grade, share]) => grade && share.events)
    .sort((one, other) => other[1] - one[1] || other[2].events - one[2].events)
    .slice(0, 1)
    .map(([resource, grade, , ...rest]) => [resource, grade, cell.torn[name || ''], ...rest]);
}

/** How long its long runs take, unless that says nothing new. */
function tail({ rto: { p50, p95, max } }) {
  const [key, span] = p95 ? ['p95', p95] : ['longest', max];
  const isNews = p50 && span.s !== 0 && !span.censored;
  return isNews ? make('small', say(key, { rto: reached(span.s, span.censored) })) : null;
}

/** Of all services, the colour is that of the worst one; the number may be a slower one's. */
function entry(cell, worstName, label) {
  const whose = !alone && !state.service && services.length > 1;
  const name = whose ? cell?.headline_service : worstName;
  const service = cell?.services[name];
  if (!service) {
    const why = cell?.not_applicable ? lacks(cell.not_applicable) : say('not-run');
    return make('td', [say('not-applicable'), make('small', why)], 'lacking', {
      'data-label': label,
    });
  }
  const { p50, max } = service.rto;
  const value = p50
    ? reached(p50.s, p50.censored)
    : max.censored && service.censored < service.runs
      ? '?'
      : `${max.s ? '≤\u00a0' : ''}${reached(max.s, max.censored)}`;
  const gravest = cell.services[worstName];
  const whoseIs = name => make('small', named('service.', name), 'whose');
  const graver = [gravest.lost.events ? null : tail(gravest), flags(gravest), whoseIs(worstName)];
  const link = make(
    'a',
    [
      make('strong', value),
      tail(service),
      cell.unstruck ? make('em', say('no-timely-fault'), 'doubt') : null,
      flags(service),
      whose && service.severity !== 'unnoticed' ? whoseIs(name) : null,
      gravest === service ? null : make('span', graver, 'graver'),
      alone ? null : flagsOfAll(cell),
    ],
    '',
    {
      href: `#c${cell.at}${alone || name !== worstName ? '-' + name : ''}`,
      title: say('severity.' + severity(cell, gravest)),
    },
  );
  return make('td', link, 'is ' + severity(cell, gravest), { 'data-label': label });
}

function heading(design) {
  const { worst, so_bad, lasting, of } = standing(design);
  const count = (step, so_bad) =>
    make('small', [
      make('i', '', 'is ' + step),
      say('at-worst', { outcome: say('severity.' + step), so_bad, of }),
    ]);
  const at = designs.indexOf(design);
  return make('th', [
    make('a', called(design), '', { href: `#d${at}`, title: design }),
    worst ? count(worst, so_bad) : null,
    lasting && worst !== 'lasting' ? count('lasting', lasting) : null,
  ]);
}

/** Of a single design, whose services share them. */
function roles(cell) {
  const found = flagsOfAll(cell).filter(Boolean);
  const kind = worst(splitsOf(cell)) ?? 'unnoticed';
  return make(
    'td',
    make('a', found.length ? found : say('grade.0'), '', { href: `#c${cell.at}` }),
    'roles is ' + kind,
    { 'data-label': say('split-brain') },
  );
}

function matrix() {
  const columns = alone ? services : designs;
  const head = alone
    ? [...services, null].map(name =>
        make('th', name ? named('service.', name) : say('split-or-open')),
      )
    : designs.map(heading);
  const row = disaster => {
    const about = data.disasters.find(one => one.name === disaster)?.about;
    const entries = columns.map(column => {
      const cell = cellOf(alone ? designs[0] : column, disaster);
      return entry(
        cell,
        alone ? column : cell && shownOf(cell),
        alone ? named('service.', column) : called(column),
      );
    });
    if (alone) entries.push(roles(cellOf(designs[0], disaster)));
    return make('tr', [
      make('th', named('disaster.', disaster), '', { title: about || disaster }),
      entries,
    ]);
  };
  const key = steps.map(step =>
    make('span', [make('i', '', 'is ' + step), say('severity.' + step)]),
  );
  $('matrix').replaceChildren(
    switches(),
    make('p', say('matrix-intro')),
    make('p', key, 'key'),
    make(
      'div',
      make(
        'table',
        [
          make('thead', make('tr', [make('th', say('disaster')), head])),
          make('tbody', disasters.map(row)),
        ],
        columns.length > 7 ? 'many' : '',
      ),
      'wide',
    ),
    make('p', say('matrix-note'), 'faint'),
    alone || services.length < 2 ? '' : make('p', say('service-note'), 'faint'),
  );
}

/** Which service the matrix is about. */
function switches() {
  if (alone || services.length < 2) return make('div', '');
  const button = (service, text) =>
    make('button', text, '', {
      type: 'button',
      'data-service': service ?? '',
      'aria-pressed': state.service === service,
    });
  return make(
    'div',
    [
      button(null, say('all-services')),
      services.map(name => button(name, named('service.', name))),
    ],
    'switches',
  );
}
