// Matrix: the answer: every design under every disaster, or every service of a single design.

/** One end of what was seen: a span, or that it was not seen to end. */
const reached = (s, censored, resolution) =>
  censored ? say('not-back') : s ? span(s) : resolution ? `<\u00a0${span(resolution)}` : '–';

const orMore = (s, atLeast) =>
  s ? `${atLeast ? '≥\u00a0' : ''}${span(s)}` : say(atLeast ? 'not-known' : 'none');

const percent = share => `${(share * 100).toFixed(share && share < 0.0995 ? 1 : 0)} %`;
const outOf = ({ events, of }) => `${events}/${of}`;

/** Why a disaster cannot strike a design: `it has no metastore`. */
const lacks = why => {
  const what = /^it has no (.+)$/.exec(why);
  if (!what) return named('why.', why);
  // Several words are an English description of the target, rather than its name.
  const text = say('lacks', { what: what[1] });
  return what[1].includes(' ') ? translated(text, say('lacks-target')) : text;
};

const cells = data.summary.cells.map((cell, at) => ({ ...cell, ...data.cells[at], at }));
const runsOf = ({ verdicts }) => verdicts.passed + verdicts.violated + verdicts.inconclusive;
const designs = unique(cells.map(cell => cell.architecture));
const disasters = unique(cells.map(cell => cell.disaster));
const services = unique(cells.flatMap(cell => Object.keys(cell.services)));
/** A single design is read service by service. */
const alone = designs.length === 1 && services.length > 1;

/** The service that is shown of a cell: the one chosen, else the one that suffers most. */
const shownOf = cell => state.service ?? cell.worst_service;

/** What two acted for at once, as far as it can reach a service; all of it if none is named. */
const torn = (cell, name) =>
  Object.entries(cell.split_brain).filter(([, one]) => !name || one.services.includes(name));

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
    flag(lost.events, lost.of, say('loses'), ''),
    maxRpo ? make('em', `${say('rpo')} ${orMore(maxRpo, service.rpo_at_least)}`) : null,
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
    ...hazardousSplits(cell.at, state.service).map(([, grade, share, , s, open]) =>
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
