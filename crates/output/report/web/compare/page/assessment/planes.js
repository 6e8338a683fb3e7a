// One table for several systems: each service's median RTO, with control and data plane apart.

/** @param {ServiceStatistics} strict @param {ServiceFigures} figures */
const atHeadlineLevel = (strict, figures) =>
  isStrict || !strict.service_downtime
    ? strict
    : {
        ...strict,
        rto: strict.service_downtime,
        censored: strict.service_censored,
        noticed: strict.service_noticed,
        partial: figures.impact.partial_outage_runs,
        fitful: figures.impact.further_interruption_runs,
      };

/** @param {PlaneRow} row @param {string} disaster */
function planeCell({ architecture, service }, disaster) {
  const index = assessment.cells.findIndex(
    cell => cell.architecture === architecture && cell.disaster === disaster,
  );
  const label = { 'data-label': named('disaster.', disaster) };
  const figures = assessment.cells[index]?.services[service];
  if (!figures) return make('td', make('div', say('not-run')), 'lacking', label);
  const statistics = atHeadlineLevel(cells[index].services[service], figures);
  const { s, censored } = statistics.rto.p50 ?? statistics.rto.max;
  const bound = s && !statistics.rto.p50 ? '≤\u00a0' : '';
  const splitBrain = hazardousSplits(index, service).map(([, grade, { events, of }]) =>
    flag(events, of, say('grade.' + grade), grade > 1 ? 'bad' : 'doubt'),
  );
  const isUnknown = figures.headline?.rto.tail.kind === 'unknown';
  const known = bound + reached(s, censored, figures.resolution_s);
  const value = make(s === 0 ? 'span' : 'b', isUnknown ? say('figure.unknown') : known);
  const degraded = flag(figures.impact.degraded_runs, statistics.runs, say('degraded'), '');
  const href = `#c${index}-${service}`;
  const shade = s === 0 ? 'fast' : s !== null && s <= 60 ? 'medium' : 'slow';
  const link = make('a', [value, flags(statistics), degraded, splitBrain], '', { href });
  return make('td', link, `shade ${isUnknown ? 'undecided' : shade}`, label);
}

/** @param {PlaneRow[]} rows */
function planeSection(rows) {
  const attributes = { scope: 'rowgroup', colspan: disasters.length + 2 };
  const title = make('tr', make('th', say('plane.' + rows[0].plane), 'plane', attributes));
  const lines = rows.map(row =>
    make('tr', [
      make('th', named('service.', row.service), '', { scope: 'row' }),
      make('th', designLink(row.architecture), 'design', { scope: 'row' }),
      disasters.map(disaster => planeCell(row, disaster)),
    ]),
  );
  return make('tbody', [title, lines]);
}

function renderPlanes() {
  const { planes } = data.summary;
  $('planes').hidden = !planes.length;
  if (!planes.length) return;
  // Different systems are not alternatives, so they are ranked only on request.
  const isChoice = assessment.trade_off.length > 0 || recommend(assessment.targets) !== null;
  $('summary').classList.toggle('unranked', !isChoice);
  const headings = ['', say('design'), ...disasters.map(name => named('disaster.', name))];
  const head = make('tr', headings.map(text => make('th', text, '', { scope: 'col' })));
  const sections = groupBy(planes, row => row.plane).map(planeSection);
  const notes = data.designs
    .filter(design => design.about)
    .map(({ name, about }) => make('li', [make('b', called(name)), say('colon'), translated(about)]));
  fill('planes', [
    make('p', [say('planes-intro'), ' RTO', say('colon'), levelText()], 'faint'),
    make('div', make('table', [make('thead', head), sections], 'matrix'), 'wide'),
    make('ul', notes, 'faint'),
  ]);
}
