// Page: what stands above and below the matrix; the switches.

/** What cannot work as it is configured, whatever strikes. */
function lethal() {
  const found = data.designs.flatMap(({ name, weak }) =>
    weak.filter(one => one.severity === 'lethal').map(one => ({ name, ...localized(one) })),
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

const head = () => renderHead(say(alone ? 'title-one' : 'title', { design: called(designs[0]) }));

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
  const { seed: first, runs: planned } = data.summary;
  const { version, digest } = data;
  const fewest = Math.min(planned, ...cells.map(runsOf).filter(Boolean));
  const range = fewest < planned ? `${fewest}–${planned}` : planned;
  const last = first + planned - 1;
  const facts = [
    say('sure-runs', { runs }),
    say(runs < 59 ? 'sure-few' : 'sure-enough'),
    say('sure-censored', { open, of }),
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
      make('p', say('provenance', { runs: range, first, last, version, digest })),
      make('p', say('means.interval')),
      make('p', `${say('models')} ${models.join(', ')}`),
      make('ul', hashes, 'hashes'),
    ]),
  );
}

function terms() {
  const all = ['rto', 'never', 'partial', 'rpo', 'split', 'phase'];
  $('terms').replaceChildren(
    make('h2', say('terms')),
    make(
      'dl',
      all.map(one => [make('dt', say('term.' + one)), make('dd', say('means.' + one))]),
    ),
  );
}

function render() {
  for (const part of [head, renderPlanes, renderTargets, renderVerdicts, designSections]) part();
  for (const part of [renderAnnual, renderAssumptions, sure, terms, openCell]) part();
}

/** Focuses the link that opened the panel. Null if the address opened it. */
let focusOpener = null;

/** Opens or closes the panel as the address says, and moves the focus with it. */
function followAddress() {
  const isOnTab = document.activeElement?.matches('#cell .switches a');
  const wasOpen = !$('cell').hidden;
  const group = document.querySelector('#matrix [aria-current]')?.closest('tbody');
  openCell();
  if (!$('cell').hidden) {
    $('cell').querySelector(isOnTab ? '[aria-pressed=true]' : 'h2')?.focus();
  } else if (wasOpen && !document.querySelector(':target')) {
    // A link to a section also closes the panel, and the focus then belongs to that section.
    if (focusOpener) focusOpener();
    else group?.querySelector('button').focus();
  }
}

document.addEventListener('click', event => {
  const link = event.target.closest('main a[href^="#c"]');
  if (link) focusOpener = rememberFocus(link);
  // The link of the open cell does not change the address, but still leads to the panel.
  if (link?.hash === location.hash) followAddress();

  const button = event.target.closest('button');
  const { language, service } = button?.dataset ?? {};
  if (language) state.language = language;
  else if (service !== undefined) state.service = service || null;
  else return;
  const restoreFocus = rememberFocus(button);
  render();
  restoreFocus();
  writeAddress();
});
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && !$('cell').hidden) location.hash = '-';
});
expandWhenPrinting(':is(#designs, #notes)');
// Unlike `hashchange`, this also fires between history entries that differ in their query.
window.addEventListener('popstate', () => {
  // An earlier entry has the inputs of its time in its address.
  writeAddress();
  followAddress();
});
readAddress();
render();
followAddress();
