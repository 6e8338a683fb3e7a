// Cell: everything about one design under one disaster, with the commands that show it.

/** `#c12-sql-query`: the cell, and of which of its services. */
function openCell() {
  const [, at, service] = /^#c(\d+)(?:-(.+))?$/.exec(location.hash) ?? [];
  const cell = cells[at];
  document
    .querySelectorAll('#matrix [aria-current]')
    .forEach(one => one.removeAttribute('aria-current'));
  $('cell').hidden = !cell;
  document.body.classList.toggle('beside', Boolean(cell));
  if (!cell) return;
  document
    .querySelector(`#matrix a[href="${location.hash}"]`)
    ?.setAttribute('aria-current', 'true');
  document
    .querySelector('#matrix [aria-current]')
    ?.scrollIntoView({ block: 'nearest', inline: 'center' });
  $('cell').replaceChildren(...about(cell, service ?? null));
  $('cell').scrollTop = 0;
}

/** How a run of the cell is repeated. */
const repeat = (cell, seed) => `${cell.command} --seed ${seed}`;

function about(cell, scope) {
  const name = scope ?? cell.worst_service;
  const service = cell.services[name];
  const close = make('a', '×', 'close', { href: '#-', 'aria-label': say('close') });
  const disaster = data.disasters.find(one => one.name === cell.disaster);
  const others = Object.keys(cell.services);
  const tabs = [null, ...others].map(one =>
    make('a', one ? named('service.', one) : say('all-services'), '', {
      href: `#c${cell.at}${one ? '-' + one : ''}`,
      'aria-pressed': one === scope,
    }),
  );
  const title = [called(cell.architecture), make('small', named('disaster.', cell.disaster))];
  const head = [close, make('h2', title, '', { tabindex: -1 })];
  if (disaster?.about) head.push(make('p', translated(disaster.about), 'faint'));
  if (!service) return [...head, make('p', lacks(cell.not_applicable ?? say('not-run')))];
  const steps = cell.survival[name];
  const claims = (all, fallback, kind) =>
    unique(all.map(text => translated(text, fallback))).map(text => make('li', text, kind));
  const objectives = [
    ...claims(cell.objectives_missed, say('objective-missed'), 'bad'),
    ...claims(cell.objectives_open, say('objective-open'), 'doubt'),
  ];
  return [
    ...head,
    others.length > 1 ? make('div', tabs, 'switches') : '',
    cellBreakdown(cell.at, scope),
    make('h3', [say('simulated-runs'), say('colon'), named('service.', name)]),
    make('p', say('simulated-only'), 'faint'),
    numbers(cell, name, scope),
    cell.unharmed_runs ? make('p', say('unharmed', { runs: cell.unharmed_runs }), 'doubt') : '',
    ...(objectives.length ? [make('h3', say('objectives')), make('ul', objectives)] : []),
    ...brokenProperties(cell, runsOf(cell)),
    ...(steps.length
      ? [
          make('h3', say('survival')),
          survivalCurve(steps, service.runs, service.censored),
          make(
            'p',
            say('survival-note', { runs: service.runs, censored: service.censored }),
            'faint',
          ),
        ]
      : []),
    ...(service.phases.length
      ? [make('h3', say('phases')), phaseBar(service.phases), phaseTable(service.phases)]
      : []),
    make('h3', say('runs-to-see')),
    make('p', say('draw-it'), 'faint'),
    ...runsToSee(cell, name, scope),
  ];
}

/** What the checkers found, whichever service it concerns. */
function brokenProperties(cell, of) {
  const row = ({ property, runs, shown_by_seed: seed }) =>
    make('tr', [
      make('th', named('property.', property), '', { title: property }),
      make('td', say('runs-of', { runs, of }), 'bad'),
      make('td', seedButton(cell, seed)),
    ]);
  const rows = cell.properties_broken.map(row);
  return rows.length ? [make('h3', say('broken')), make('table', rows, 'numbers')] : [];
}

/** Copies the command that repeats a run. */
function seedButton(cell, seed) {
  const run = make('button', say('seed', { seed }), 'copy', {
    type: 'button',
    title: say('copy-run'),
  });
  run.onclick = () => copy(repeat(cell, seed), run);
  return run;
}

/** The typical run, the longest, and those that did harm: its command, and what happened in it. */
function runsToSee(cell, name, scope) {
  const { p50, max, lost } = cell.services[name].shown_by_seed;
  const [split] = splits(cell, scope);
  const why = [
    ['worst-run', max],
    ['lost-run', lost],
    ['split-run', split?.[3]],
    ['median-run', p50],
  ];
  const known = why.filter(([, seed]) => seed !== null && seed !== undefined);
  return unique(known.map(([, seed]) => seed)).map((seed, n) => {
    const told = known.filter(one => one[1] === seed).map(([key]) => say(key));
    const story = cell.stories.find(one => one.seed === seed);
    return make('div', [
      make('p', told.join(say('comma'))),
      command(repeat(cell, seed)),
      story ? timeline(name, story, n === 0) : '',
    ]);
  });
}

/** A labelled confidence interval. Empty if both ends would only repeat the estimate. */
const intervalText = ends =>
  unique(ends).length > 1 ? say('interval', { ends: ends.join(' … ') }) : '';

/** The difference from the first design, replication by replication. */
function against(cell, name) {
  const pair = data.summary.paired.find(
    one =>
      one.disaster === cell.disaster && one.service === name && one.second === cell.architecture,
  );
  if (!pair || pair.rto_difference_median_s === null) return null;
  const told = by =>
    by === 'longer'
      ? say('not-back')
      : by === 'shorter'
        ? say('first-not-back', { first: called(pair.first) })
        : (by < 0 ? '−' : '+') + span(Math.abs(by));
  const interval = intervalText((pair.rto_difference_interval_s ?? []).map(told));
  return [
    say('against', { first: called(pair.first) }),
    told(pair.rto_difference_median_s),
    interval,
  ];
}

/** Each number with its interval and the run behind it. */
function numbers(cell, name, scope) {
  const service = cell.services[name];
  const row = (text, value, interval, seed, bad) =>
    make('tr', [
      make('th', text),
      make('td', value, bad ? 'bad' : ''),
      make('td', interval, 'faint'),
      make('td', seed === null || seed === undefined ? '' : seedButton(cell, seed)),
    ]);
  const { rto, shown_by_seed: seeds, lost, rpo, censored, runs } = service;
  const resolution = resolutionOf(cell.at, name);
  const quantile = (text, one, seed) => {
    if (!one) return null;
    const ends = [
      reached(one.lower_s, one.lower_censored, resolution),
      reached(one.upper_s, one.upper_censored, resolution),
    ];
    const value = reached(one.s, one.censored, resolution);
    return row(text, value, intervalText(ends), seed, one.censored);
  };
  const [split] = splits(cell, scope);
  const hit = torn(cell, scope).filter(([, { grades }]) => split && grades[split[1]].events);
  const exposed = unique(hit.flatMap(([, one]) => one.services));
  const beside = against(cell, name);
  const atMost = say('exceeded', { share: percent(rto.max.exceeded_at_most) });
  const between = share => intervalText([percent(share.lower), percent(share.upper)]);
  const age = rpo.max && (service.rpo_censored
    ? say('not-audited')
    : service.lost.events && !rpo.max.s
      ? say('ageless')
      : orMore(rpo.max.s, service.rpo_at_least));
  return make(
    'table',
    [
      quantile(say('rto-p50'), rto.p50, seeds.p50),
      quantile(say('rto-p95'), rto.p95, seeds.p95),
      row(
        say('rto-max'),
        reached(rto.max.s, rto.max.censored, resolution),
        atMost,
        seeds.max,
        rto.max.censored,
      ),
      censored ? row(say('never-back'), `${censored}/${runs}`, '', seeds.max, true) : null,
      lost.of ? row(say('runs-lose'), outOf(lost), between(lost), seeds.lost, lost.events) : null,
      rpo.p50 && lost.events && !service.rpo_censored
        ? row(say('rpo-p50'), orMore(rpo.p50.s, service.rpo_at_least), '', null, rpo.p50.s)
        : null,
      age
        ? row(
            say('rpo'),
            age,
            service.lost_acked_max ? say('lost-most', { writes: service.lost_acked_max }) : '',
            seeds.lost,
            lost.events,
          )
        : null,
      service.half_there_max
        ? row(say('half-there'), service.half_there_max, say('half-there-note'), null, true)
        : null,
      split
        ? row(
            say('split-in-runs'),
            say('grade.' + split[1]),
            [
              exposed.map(one => named('service.', one)).join(say('comma')),
              outOf(split[2]),
              split[4] && say('two-believe', { span: windowOf(split[4], split[5]) }),
            ]
              .filter(Boolean)
              .join(' · '),
            split[3],
            split[1] > 1,
          )
        : null,
      beside ? row(...beside, null) : null,
    ],
    'numbers measured',
  );
}

/** What happened in a run: a strip to point at, and the lines beneath. */
function timeline(name, { seed, faults, outages, lines: events }, open) {
  // The simulated servers describe their events only in English.
  const lines = state.language === 'en' ? events : [];
  const onset = Math.min(...faults.map(fault => fault[0]), ...events.map(line => line[0]));
  const spans = outages[name] ?? [];
  const end = Math.max(...spans.map(one => one[1]), ...events.map(line => line[0]), onset + 1e6);
  const x = us => 4 + (432 * (Math.min(us, end) - onset)) / (end - onset);
  const since = us => `+${((us - onset) / 1e6).toFixed(3)}`;
  const rows = lines.map(([us, who, what, weight], n) =>
    make('tr', [make('td', since(us)), make('td', who), make('td', what)], weight, {
      'data-line': n,
    }),
  );
  const dots = lines.map(([us, who, what, weight], n) =>
    shape(
      'circle',
      { cx: x(us), cy: 36, r: 4, class: weight, 'data-line': n },
      shape('title', {}, `${since(us)} s ${who}: ${what}`),
    ),
  );
  const bar = (from, to, y, kind, title) =>
    shape(
      'rect',
      { x: x(from), y, width: Math.max(x(to) - x(from), 2), height: 8, class: kind },
      shape('title', {}, title),
    );
  const drawn = shape('svg', { viewBox: '0 0 440 46', class: 'timeline' }, [
    faults.map(([from, until, kind, targets]) =>
      bar(from, until ?? end, 2, 'fault', kind + say('colon') + targets.join(say('comma'))),
    ),
    spans.map(([from, to, open]) =>
      bar(from, to, 14, 'outage', say('outage', { rto: orMore((to - from) / 1e6, open) })),
    ),
    shape('path', { d: 'M4,36H436', class: 'rule' }),
    dots,
  ]);
  const box = make(
    'details',
    [
      make('summary', say('story', { seed })),
      drawn,
      lines === events ? make('table', rows) : make('p', say('events-in-english'), 'faint'),
    ],
    'story',
    open ? { open: '' } : {},
  );
  const point = event => {
    const line = event.target.closest('[data-line]')?.dataset.line;
    for (const one of box.querySelectorAll('[data-line]'))
      one.classList.toggle('pointed', one.dataset.line === line);
    if (line && event.type === 'click') rows[line].scrollIntoView({ block: 'nearest' });
  };
  box.onpointerover = point;
  box.onclick = point;
  return box;
}
