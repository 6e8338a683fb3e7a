// Page: what stands above and below the matrix; the switches.

/** What may be said of a design. Colours go by 95 % of the runs; "every" and "all" go by all. */
function fates({ worst, lasting, all_seen }) {
  const grave = [worst === 'damage' && worst, lasting && 'lasting'];
  if (grave.some(Boolean)) return grave;
  return all_seen ? [worst] : ['unseen', worst === 'stale' && worst];
}

/** Designs by what the worst of the disasters does to them. */
function answer() {
  const groups = [
    ['holds', ['unnoticed', 'seconds', 'minutes', 'long']],
    ['reads-stale', ['stale']],
    ['not-all-seen', ['unseen']],
    ['stays-away', ['lasting']],
    ['damages', ['damage']],
  ];
  const line = ([key, steps]) => {
    const is = (one, step) => fates(one).includes(step);
    const found = data.standings.filter(one => steps.some(step => is(one, step)));
    if (!found.length) return null;
    const worst = steps.findLast(step => found.some(one => is(one, step)));
    const mark = worst === 'unseen' ? 'long' : worst;
    const all = 2 < found.length && found.length === designs.length;
    const names = all ? [say('every-design')] : found.map(one => called(one.architecture));
    const list = names.flatMap((name, n) => [n ? say('comma') : null, make('b', name)]);
    return make('li', [make('i', '', 'is ' + mark), make('span', [say(key), list])]);
  };
  return make('ul', [advised(), lethal(), groups.map(line)], 'answer');
}

/** What the choice further down comes to. */
function advised() {
  if (designs.length < 2) return null;
  return (decision?.advice ?? []).map(({ why, architecture, lead }) => {
    const name = make('a', make('b', called(architecture)), '', { href: '#choice' });
    const doubt = lead?.may_be_chance ? make('span', say('by-chance'), 'doubt') : null;
    const own = decision.choices.find(one => one.architecture === architecture);
    const isBound = own.away_at_least || own.lost_at_least;
    const bound = isBound ? make('span', ` · ${say('on-a-bound')}`, 'doubt') : null;
    const text = make('span', [say('why.' + why), say('colon'), name, doubt, bound]);
    return make('li', [make('i', '', 'is seconds'), text]);
  });
}

/** What cannot work as it is configured, whatever strikes. */
function lethal() {
  const found = data.designs.flatMap(({ name, weak }) =>
    weak.filter(one => one.severity === 'lethal').map(one => ({ name, ...one })),
  );
  return unique(found.map(one => one.title)).map(title => {
    const same = found.filter(one => one.title === title);
    const whose = unique(same.map(one => called(one.name)));
    const names = whose.length < designs.length ? [' · ', whose.join(say('comma'))] : '';
    const written = same[0].written ? [' ', make('code', same[0].written)] : '';
    const text = make('span', [say('lethal-known'), make('b', title), names, written]);
    return make('li', [make('i', '', 'is lasting'), text]);
  });
}

function head() {
  const languages = [
    ['en', 'English'],
    ['zh', '中文'],
  ].map(([code, name]) =>
    make('button', name, '', {
      type: 'button',
      'data-language': code,
      'aria-pressed': state.language === code,
      lang: code,
    }),
  );
  const print = make('button', say('print'), '', { type: 'button' });
  print.onclick = () => window.print();
  const { runs, seed } = data.summary;
  const definition = term =>
    make('span', [make('b', say('term.' + term)), say('colon'), say('short.' + term)]);
  $('head').replaceChildren(
    make('nav', [languages, print], 'switches'),
    make('h1', say(alone ? 'title-one' : 'title', { design: called(designs[0]) })),
    make('p', ['rto', 'rpo', 'split'].map(definition), 'definitions'),
    answer(),
    make(
      'p',
      say('provenance', {
        runs,
        first: seed,
        last: seed + runs - 1,
        version: data.version,
        digest: data.digest,
      }),
      'faint',
    ),
  );
  document.title = $('head').querySelector('h1').textContent;
}

function sure() {
  const counted = cells.flatMap(cell => Object.values(cell.services).map(one => one.runs));
  const runs = Math.min(data.summary.runs, ...counted);
  const [open, of] = data.not_seen_to_end;
  const models = Object.entries(data.models).map(([name, version]) => `${name} ${version}`);
  const hashes = cells
    .filter(cell => cell.scenario_hash)
    .map(cell =>
      make('li', [make('code', cell.scenario_hash), ` ${cell.architecture} · ${cell.disaster}`]),
    );
  const facts = [
    say('sure-runs', { runs }),
    say(runs < 59 ? 'sure-few' : 'sure-enough'),
    say('sure-censored', { open, of }),
    say('sure-models'),
  ];
  $('sure').replaceChildren(
    make('h2', say('sure')),
    make(
      'ul',
      facts.map(fact => make('li', fact)),
    ),
    make('h3', say('repeat')),
    command(data.reproduce),
    make('details', [
      make('summary', say('scenarios')),
      make('p', `${say('models')} ${models.join(', ')}`),
      make('ul', hashes, 'hashes'),
    ]),
  );
}

function terms() {
  const all = ['rto', 'never', 'partial', 'rpo', 'split', 'interval', 'phase'];
  $('terms').replaceChildren(
    make('h2', say('terms')),
    make(
      'dl',
      all.map(one => [make('dt', say('term.' + one)), make('dd', say('means.' + one))]),
    ),
  );
}

function render() {
  document.documentElement.lang = state.language;
  for (const part of [head, matrix, choice, sure, designSections, terms, openCell]) part();
}

document.addEventListener('click', event => {
  const { language, service } = event.target.closest('button')?.dataset ?? {};
  if (language) state.language = language;
  else if (service !== undefined) state.service = service || null;
  else return;
  render();
});
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && !$('cell').hidden) location.hash = '-';
});
window.addEventListener('hashchange', openCell);
render();
