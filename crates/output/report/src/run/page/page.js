// The page around the lanes: verdict, measures, the whole run at a glance, the story, the pointer.

function head() {
  const lineage = run.lineage.length ? ` · fork lineage ${run.lineage.join('/')}` : '';
  $('head').append(
    make('h1', run.scenario),
    make(
      'div',
      [
        make('span', run.verdict, 'verdict ' + run.verdict),
        ` · seed ${run.seed}${lineage} · ${seconds(END)} simulated · ${run.events} events` +
          ` · history digest ${run.history_digest}`,
      ],
      'faint',
    ),
    ...violations(),
    ...run.gaps.map(gap => make('div', `incomplete: ${gap}`, 'inconclusive')),
    make('div', ['reproduce: ', make('code', run.reproduce)]),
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
      `${property} at ${seconds(at_s)}: ${claim}` + (more.length ? `; ${more.length} more` : ''),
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
        make('h2', `Recovery time (RTO): ${name}`),
        make('div', data.levels[name].rto, 'large'),
        ...data.levels[name].notes.map(text => make('div', text)),
        make('div', data.service_level, 'faint'),
        make('div', said.filter(part => part).join(', '), 'faint'),
        ...data.harm[name].map(text => make('div', text, 'violated')),
        make('div', service.noticed ? `Full recovery: ${long ? span(service.rto_s) : rto}` : ''),
        make('table', rows),
      ]),
    );
  }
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

function phaseKey() {
  $('phases').hidden = !phaseNames.length;
  for (const name of phaseNames) {
    const swatch = make('i', '');
    swatch.style.background = phaseColour(name);
    $('phases').append(swatch, `${data.labels[name]} `);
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

/** A row for each line; a click shows its moment above. */
function told(lines) {
  const onset = faults.length ? Math.min(...faults.map(fault => fault.at_s)) : Infinity;
  return lines.map(([at, who, what, weight]) => {
    const s = at / 1e6;
    const line = make(
      'tr',
      [
        make('td', seconds(s)),
        make('td', s > onset ? '+' + (s - onset).toFixed(3) : ''),
        make('td', who),
        make('td', what),
      ],
      weight,
    );
    line.onclick = () => {
      const half = (view.to - view.from) / 2;
      show(s - half, s + half);
      $('run').scrollIntoView({ behavior: 'smooth' });
    };
    return line;
  });
}

function story() {
  const body = make('tbody', []);
  const fill = all =>
    body.replaceChildren(...told(data.story.filter(line => all || line[3] !== 'detail')));
  const all = make('input', []);
  all.type = 'checkbox';
  all.onchange = () => fill(all.checked);
  fill(false);
  $('story').append(
    make('h2', 'Timeline'),
    make('label', [all, ' Show all events'], 'faint'),
    make('table', body),
  );
  if (data.led_to.length)
    $('story').append(
      make('h2', 'Events leading to the first violation'),
      make('div', 'Routine events are omitted.', 'faint'),
      make('table', make('tbody', told(data.led_to))),
    );
}

function point(event) {
  const [px, py] = [event.offsetX, event.offsetY];
  const found = hits.findLast(hit => hit.near(px, py));
  const tip = $('tip');
  tip.hidden = !found || px < GUTTER;
  if (tip.hidden) return;
  tip.textContent = found.text;
  const left = Math.min(px + 14, $('lanes').clientWidth - tip.offsetWidth);
  tip.style.left = left + 'px';
  tip.style.top = $('lanes').offsetTop + py + 16 + 'px';
}

function hands() {
  const lanes = $('lanes');
  const at = (canvas, px, from, to) =>
    from + ((px - GUTTER) / (canvas.clientWidth - GUTTER)) * (to - from);
  let held = null;
  lanes.onpointerdown = event => {
    if (event.offsetX < GUTTER) {
      const id = order[Math.floor((event.offsetY - lanesTop) / ROW)];
      view.lane = id === undefined || id === view.lane ? null : id;
      $('messages').checked ||= view.lane !== null;
      return show(view.from, view.to);
    }
    held = { px: event.offsetX, from: view.from, to: view.to };
    lanes.setPointerCapture(event.pointerId);
  };
  lanes.onpointermove = event => {
    if (!held) return point(event);
    const by = ((held.px - event.offsetX) / (lanes.clientWidth - GUTTER)) * (held.to - held.from);
    show(held.from + by, held.to + by);
  };
  lanes.onpointerup = () => {
    held = null;
  };
  lanes.onpointerleave = () => {
    $('tip').hidden = true;
  };
  lanes.ondblclick = event => zoom(0.4, at(lanes, event.offsetX, view.from, view.to));
  lanes.addEventListener(
    'wheel',
    event => {
      if (!event.ctrlKey && !event.metaKey) return; // the page scrolls
      event.preventDefault();
      zoom(Math.exp(event.deltaY * 0.004), at(lanes, event.offsetX, view.from, view.to));
    },
    { passive: false },
  );
  lanes.onkeydown = event => {
    const step = (view.to - view.from) / 5;
    const act = {
      ArrowLeft: () => show(view.from - step, view.to - step),
      ArrowRight: () => show(view.from + step, view.to + step),
      '+': () => zoom(0.5),
      '=': () => zoom(0.5),
      '-': () => zoom(2),
      0: () => show(0, END),
    }[event.key];
    if (act) {
      event.preventDefault();
      act();
    }
  };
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
  for (const id of ['messages', 'path', 'kind']) $(id).oninput = () => show(view.from, view.to);
  $('tools').onsubmit = event => event.preventDefault();
  window.addEventListener('resize', () => show(view.from, view.to));
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => location.reload());
}

head();
measures();
phaseKey();
story();
hands();
view.listeners.push(draw, overview);
// `page.html#124.8,129` opens there.
const [from, to] = location.hash.slice(1).split(',').map(Number);
if (from < to) show(from, to);
else showOutage();
