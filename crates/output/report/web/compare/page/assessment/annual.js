// Appendix tables: the parts of the annual cost, figures by service, and DR tiers.

function costTable() {
  const parts = Object.keys(designsByCost[0]?.cost_parts ?? {}).filter(part =>
    designsByCost.some(design => design.cost_parts[part]),
  );
  const rows = designsByCost.map(({ architecture, annual_cost, cost_parts }) => {
    const size = data.summary.decision?.choices.find(entry => entry.architecture === architecture);
    const counts = [size?.data_centres, size?.servers, size?.people, size?.tonnes_co2];
    return [
      designLink(architecture),
      make('b', formatNumber(annual_cost)),
      ...parts.map(part => formatNumber(cost_parts[part])),
      ...counts.map(count => (count === undefined ? '–' : formatNumber(count))),
    ];
  });
  const headings = [
    say('design'),
    say('total'),
    ...parts.map(part => named('cost.', part)),
    ...['places', 'servers', 'people', 'co2'].map(key => say(key)),
  ];
  return dataTable(headings, rows, 'bills');
}

/** @param {'write_latency' | 'read_latency'} kind */
function latencySection(kind) {
  const names = unique(designsByCost.flatMap(design => design[kind].map(one => one.service)));
  if (!names.length) return null;
  const isWrite = kind === 'write_latency';
  const rows = designsByCost.map(design => [
    designLink(design.architecture),
    ...names.map(name => [
      latencyLabel(design[kind].find(latency => latency.service === name)),
      isWrite && design[kind][0]?.service === name ? messageLabel(design) : null,
    ]),
  ]);
  const headings = [say('design'), ...names.map(name => named('service.', name))];
  return [
    make('h2', say(isWrite ? 'latency' : 'read-latency')),
    dataTable(headings, rows, ''),
    isWrite ? make('p', say('latency-note'), 'faint') : null,
  ];
}

function availabilitySection() {
  const years = (isStrict ? null : data.summary.service_years) ?? data.summary.years;
  const names = unique(years.map(year => year.service));
  if (!names.length) return null;
  const rows = designsByCost.map(design => [
    designLink(design.architecture),
    availabilityLabel(design),
    ...names.map(name => {
      const own = years.filter(year => year.architecture === design.architecture);
      const year = own.find(({ service }) => service === name);
      if (!year || year.available_ppm === null) return '–';
      return formatAvailability(year.available_ppm, year.at_least);
    }),
  ]);
  const headings = [say('design'), say('all-services'), ...names.map(n => named('service.', n))];
  return [
    make('h2', say('availability')),
    dataTable(headings, rows, 'years'),
    make('p', say('availability-note'), 'faint'),
  ];
}

function tierSection() {
  if (!hasTiers) return null;
  const { standard, superseded_by: successor, levels } = assessment.tier_scale;
  const rows = designsByCost.map(design => {
    const level = levels.find(entry => entry.tier === design.headline.tier);
    const limits = MEASURES.map(measure => level?.[`${measure}_s`] ?? null);
    return [
      designLink(design.architecture),
      tierLabel(design),
      ...limits.map(limit => (limit === null ? '–' : span(limit))),
    ];
  });
  const headings = ['design', 'tier', 'tier-rto', 'tier-rpo'].map(key => say(key));
  return [
    make('h2', say('tier')),
    dataTable(headings, rows, 'tiers'),
    make('p', say('tier-note', { standard, successor }), 'faint'),
  ];
}

function renderAnnual() {
  fill('annual', [
    make('h2', say('cost-a-year', { currency: assessment.currency })),
    costTable(),
    make('p', say('prices'), 'faint'),
    availabilitySection(),
    latencySection('write_latency'),
    latencySection('read_latency'),
    tierSection(),
  ]);
}
