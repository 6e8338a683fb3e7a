// Designs: each by itself: where it stands, what is wrong with it, what every disaster costs it.

/** Sites by region, a line a role; how far apart they are. */
function map({ sites, apart }) {
  const site = ({ name, hosts, roles }) =>
    make(
      'div',
      [
        make('b', say('site', { name })),
        make('small', say('hosts', { hosts })),
        make(
          'ul',
          roles.map(([role, count]) => make('li', [make('b', count), ' ', role])),
        ),
      ],
      'site',
    );
  const region = name =>
    make('figure', [
      make('figcaption', say('region', { name })),
      sites.filter(one => one.region === name).map(site),
    ]);
  const way = ([one, other, s]) =>
    make('li', `${sites[one].name} – ${sites[other].name}: ${(s * 1e3).toFixed(1)} ms`);
  return [
    make('div', unique(sites.map(one => one.region)).map(region), 'map'),
    apart.length ? make('p', say('apart'), 'faint') : '',
    make('ul', apart.map(way), 'apart'),
  ];
}

/** A configuration risk with its texts in the page's language. */
const localized = risk => ({
  ...risk,
  ...Object.fromEntries(['title', 'then', 'instead'].map(key => [key, risk[key][state.language]])),
});

function weakPoints(weak) {
  const grave = weak.filter(one => one.severity !== 'note');
  if (!grave.length) return [make('p', say('nothing-weak'), 'faint')];
  const point = ({ severity, title, then, instead }) =>
    make('details', [
      make('summary', [
        make('em', say('weak.' + severity), severity === 'lethal' ? 'bad' : 'doubt'),
        ' ',
        title,
      ]),
      make('p', then),
      make('p', [make('b', say('instead')), ' ', make('code', instead)]),
    ]);
  return grave.map(localized).map(point);
}

/** Every disaster with its numbers, where its runs lie, and where the seconds go. */
function costs(design) {
  const own = cells.filter(cell => cell.architecture === design);
  const ran = own.filter(cell => shownOf(cell) in cell.services);
  const spans = cell => cell.survival[shownOf(cell)].map(step => step[0]);
  const ages = cell => cell.losses[shownOf(cell)];
  const { place, marks } = scale([...ran.flatMap(spans), ...ran.flatMap(ages)], 158);
  const used = unique(
    ran.flatMap(cell => cell.services[shownOf(cell)].phases.map(one => one.name)),
  );
  const row = cell => {
    const name = shownOf(cell);
    const service = cell.services[name];
    if (!service) {
      const why = lacks(cell.not_applicable ?? say('not-run'));
      return make('tr', [
        make('th', named('disaster.', cell.disaster)),
        make('td', say('not-applicable') + say('colon') + why, 'lacking', { colspan: 7 }),
      ]);
    }
    const value = one => (one ? reached(one.s, one.censored, resolutionOf(cell.at, name)) : '–');
    return make('tr', [
      make(
        'th',
        make('a', named('disaster.', cell.disaster), '', { href: `#c${cell.at}-${name}` }),
      ),
      make('td', named('service.', name), 'whose'),
      make('td', value(service.rto.p50), '', { 'data-label': say('median') }),
      make('td', value(service.rto.max), '', { 'data-label': say('rto-max') }),
      make('td', [flags(service), flagsOfAll(cell)]),
      make('td', strip(spans(cell), place), 'drawn'),
      make('td', ages(cell).length ? strip(ages(cell), place) : '', 'drawn'),
      make('td', phaseBar(service.phases), 'drawn'),
    ]);
  };
  const heads = [
    ...['disaster', 'service', 'median', 'rto-max', 'beside'].map(key => say(key)),
    [say('spread'), axis(place, marks)],
    [say('spread-of-losses'), axis(place, marks)],
    say('phases'),
  ];
  const table = make(
    'table',
    [
      make(
        'thead',
        make(
          'tr',
          heads.map(text => make('th', text)),
        ),
      ),
      make('tbody', own.map(row)),
    ],
    'costs',
  );
  return [make('div', table, 'wide'), make('p', used.map(phaseKey), 'key')];
}

/** The settings that move one measure of a service most, as bars. */
function ranking({ measure, service, knobs, open }) {
  const row = ({ name, range, s, way }) =>
    make('tr', [
      make('th', [make('code', name), ' ', make('small', range.join(' … '))]),
      make('td', span(s)),
      make('td', make('i', '', 'effect', { style: `width: ${(100 * s) / knobs[0].s}%` })),
      make('td', say('way.' + way), 'faint'),
    ]);
  const doubt = open ? [' ', make('small', say('screen-open', { open }), 'bad')] : '';
  const title = make('caption', [`${named('service.', service)} · ${measure}`, doubt]);
  return make('table', [title, knobs.filter(one => one.s).map(row)], 'knobs');
}

/** Which settings of a design matter under the disaster that costs it most, or how to learn it. */
function screening(design) {
  const done = data.screened.find(one => one.architecture === design);
  const { years } = data.summary;
  const mostly = done?.disaster ?? years.find(one => one.architecture === design)?.mostly;
  const own = cells.filter(cell => cell.architecture === design && !cell.not_applicable);
  const cell = own.find(one => one.disaster === mostly) ?? own[0];
  if (!cell || done?.trajectories === 0) return ''; // it sets nothing that could be turned
  const line = cell.command
    .replace(' run ', ' sweep ')
    .replace(' --under', '')
    .replace(' --mode sparse', '');
  const [disaster, runs] = [named('disaster.', cell.disaster), done?.trajectories];
  const shown = one =>
    (one.knobs[0]?.s || one.open) && (!state.service || one.service === state.service);
  const seed = data.summary.seed;
  return [
    make('h3', say('screen')),
    make('p', done ? say('screened', { disaster, runs }) : say('screen-note', { disaster }), 'faint'),
    done ? done.rankings.filter(shown).map(ranking) : '',
    command(`${line} --screen${done ? ` --runs ${runs} --seed ${seed}` : ''}`),
  ];
}

function designSections() {
  const section = (name, at) => {
    const { about, weak, ...layout } = data.designs.find(one => one.name === name);
    return make(
      'article',
      [
        make('h2', called(name), '', { title: name }),
        about ? make('p', translated(about), 'about') : '',
        designDiagram(layout),
        make('details', [make('summary', say('map')), map(layout)]),
        make('details', [make('summary', say('weak')), weakPoints(weak)]),
        make('details', [
          make('summary', say('simulated-runs')),
          make('p', say('simulated-only'), 'faint'),
          costs(name),
          screening(name),
        ]),
      ],
      '',
      { id: `d${at}` },
    );
  };
  $('designs').replaceChildren(...designs.map(section));
}
