// The page around the lanes: its opening, measures, legend, overview and tools.

function head() {
  document.title = data.headline;
  $('head').append(
    make('h1', data.headline),
    make('p', data.outcome, 'outcome'),
    ...violations(),
    ...run.gaps.map(gap => make('div', `Inconclusive: ${gap}`, 'inconclusive')),
    make('div', [`Scenario “${run.scenario}”. To repeat this run: `, make('code', run.reproduce)]),
  );
}

/** The first of each property, and how many more there are. */
function violations() {
  const first = new Map();
  for (const one of run.violations)
    first.set(one.property, [...(first.get(one.property) ?? []), one]);
  return [...first].map(([property, [{ at_s, claim }, ...more]]) =>
    make(
      'div',
      `At ${seconds(at_s)}: ${claim} (${property}${more.length ? `; ${more.length} more` : ''})`,
      'violated',
    ),
  );
}

function measures() {
  for (const [name, service] of services) {
    const lasted = service.outages.map(one => (one.censored ? END : one.to_s) - one.onset_s);
    const rto = !service.noticed
      ? 'no outage'
      : service.rto_censored
        ? `not recovered after ${seconds(Math.max(...lasted))}`
        : seconds(service.rto_s);
    const rows = service.phases.map(phase => {
      const swatch = make('i', '');
      swatch.style.background = phaseColour(phase.name);
      const main = phase.parts[0];
      return make('tr', [
        make('td', [swatch, data.labels[phase.name]]),
        make('td', seconds(phase.s)),
        make('td', main && phase.s > 0.02 * service.rto_s ? data.labels[main.name] : '', 'faint'),
      ]);
    });
    const lost = service.rpo_censored
      ? 'RPO unknown (writes not verified)'
      : service.rpo_s === null
        ? null
        : 'no data loss (RPO 0)';
    const long = service.noticed && !service.rto_censored && service.rto_s >= 120;
    const all = service.acked + service.failed + service.unknown;
    const said = [
      `${all} requests`,
      `${service.failed} failed`,
      `${service.unknown} with unknown outcome`,
      service.half_there ? `${service.half_there} partially written` : null,
      service.lost_acked || run.destroyed_data.length ? null : lost,
    ];
    $('measures').append(
      make('article', [
        make('h2', data.levels[name].title),
        make('div', ['Recovery time (RTO): ', make('span', data.levels[name].rto, 'large')]),
        ...data.levels[name].notes.map(text => make('div', text)),
        make('div', said.filter(part => part).join(', '), 'faint'),
        ...data.harm[name].map(text => make('div', text, 'violated')),
        make('div', service.noticed ? `Until no request was slow: ${long ? span(service.rto_s) : rto}` : ''),
        make('table', rows),
      ]),
    );
  }
  if (services.length) $('measures').after(make('p', data.service_level, 'hint'));
  const words = ['', 'dual active', 'stale reads', 'divergence'];
  for (const [resource, found] of splits) {
    $('measures').append(
      make('article', [
        make('h2', `Split brain: ${resource}`),
        make('div', words[found.grade], 'large ' + (found.grade > 1 ? 'violated' : '')),
        make(
          'div',
          `began at ${seconds(found.first_at_s)}; dual active for ` +
            `${found.dual_belief_censored ? '> ' : ''}${seconds(found.dual_belief_s)}, ` +
            (found.stale_reads_measured ? `${found.stale_reads} stale reads, ` : 'stale reads not measured, ') +
            (found.conflicting_writes_measured
              ? `${found.conflicting_writes} conflicting writes`
              : 'conflicting writes not measured'),
          'faint',
        ),
      ]),
    );
  }
}

/** The legend lists only the roles and phases that this run has. */
function legend() {
  const key = (text, background) => {
    const swatch = make('i', '');
    swatch.style.background = background;
    return make('span', [swatch, text]);
  };
  const held = new Set(data.spells.filter(([lane]) => row.has(lane)).map(spell => spell[3]));
  const names = { up: 'running', stopped: 'paused' };
  const fill = state => (state === 'stopped' ? 'var(--hatch)' : `var(--${state})`);
  $('roles').append(...[...held].map(state => key(names[state] ?? state, fill(state))));
  $('roles').append(make('span', 'A gap means that the process is down.'));
  $('phases').hidden = !phaseNames.length;
  $('phases').append(...phaseNames.map(name => key(data.labels[name], phaseColour(name))));
  if (data.omitted_requests)
    $('requests').append(make('span', `${data.omitted_requests} requests are not drawn.`));

  for (const { title, meaning, lanes } of data.roles) {
    const all = lanes.map(lane => data.lanes[lane].name);
    const names = all.length > 3 ? `${all[0]} … ${all.at(-1)}` : all.join(', ');
    $('processes').append(make('span', [make('b', names), ' ' + title]));
    if (meaning) $('meanings').append(make('dt', `${names}: ${title}`), make('dd', meaning));
  }
}

function overview() {
  const { pen, width, height } = sheet($('overview'), 30);
  const x = s => GUTTER + (s / END) * (width - GUTTER);
  pen.fillStyle = colour('panel');
  pen.fillRect(GUTTER, 0, width - GUTTER, height);
  const band = (from, to, y, tall, ink) => {
    pen.fillStyle = ink;
    pen.fillRect(x(from), y, Math.max(x(to) - x(from), 2), tall);
  };
  faults.forEach(fault => band(fault.at_s, fault.until_s ?? fault.at_s, 4, 8, colour('fault')));
  services.forEach(([, service]) =>
    service.outages.forEach(outage => band(outage.onset_s, outage.to_s, 17, 8, colour('late'))),
  );
  pen.strokeStyle = colour('ink');
  pen.lineWidth = 1.5;
  pen.strokeRect(x(view.from), 1, Math.max(x(view.to) - x(view.from), 3), height - 2);
  pen.fillStyle = colour('faint');
  pen.textAlign = 'right';
  pen.fillText('whole run', GUTTER - 9, height / 2);
}

function listenToTools() {
  const at = (canvas, px, from, to) =>
    from + ((px - GUTTER) / (canvas.clientWidth - GUTTER)) * (to - from);
  const strip = $('overview');
  let first = null;
  strip.onpointerdown = event => {
    first = at(strip, event.offsetX, 0, END);
    strip.setPointerCapture(event.pointerId);
  };
  strip.onpointermove = event => {
    if (first === null) return;
    const here = at(strip, event.offsetX, 0, END);
    if (Math.abs(here - first) > END / 500) show(Math.min(first, here), Math.max(first, here));
  };
  strip.onpointerup = () => {
    first = null;
  };
  const go = {
    outage: showOutage,
    all: () => show(0, END),
    in: () => zoom(0.5),
    out: () => zoom(2),
  };
  for (const button of document.querySelectorAll('[data-go]'))
    button.onclick = go[button.dataset.go];
  $('process').append(...order.map(lane => new Option(fullName(lane), lane)));
  $('process').oninput = () => showMessagesOf($('process').value ? +$('process').value : null);
  for (const id of ['messages', 'path', 'kind']) $(id).oninput = () => show(view.from, view.to);
  $('tools').onsubmit = event => event.preventDefault();
  window.addEventListener('resize', () => show(view.from, view.to));
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => location.reload());
}

head();
measures();
legend();
fillLists();
listenToDiagram();
listenToTools();
view.listeners.push(draw, overview);
// `page.html#124.8,129` opens there.
const [from, to] = location.hash.slice(1).split(',').map(Number);
if (from < to) show(from, to);
else showOutage();
