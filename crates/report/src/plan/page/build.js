// What to build for each application, and its RTO and RPO against the targets.

/** @param {Application} application @param {Plan} plan */
const applicationLink = (application, plan) =>
  make('a', application.name, '', { href: `#a${plan.applications.indexOf(application)}` });

/** @param {DisasterResult} result */
const hasTarget = ({ rto, rpo }) => rto.target_s !== null || rpo.target_s !== null;

/** @param {Measured} measured */
const againstTarget = ({ figure, target_s }) => [
  make('b', formatFigure(figure), figure.s === null ? 'bad' : ''),
  ' ',
  make('span', say('target-is', { target: limitText(target_s) }), 'faint limit'),
];

/** @param {Plan} plan */
function buildTable(plan) {
  /** @param {string[]} parts */
  const lines = parts => parts.map(part => make('div', part));
  const rows = plan.applications.map(application => {
    const [stored, changed] = [application.data_tb, application.daily_change_tb].map(formatNumber);
    const facts = say('application-facts', { stored, changed, servers: application.servers });
    return [
      [applicationLink(application, plan), make('small', application.systems.join(', '))],
      [lines(local(application.build_text)), make('small', facts)],
      formatNumber(application.annual_cost),
    ];
  });
  rows.push([say('shared'), lines(local(plan.shared_text)), formatNumber(plan.shared_cost)]);
  const cost = say('cost-a-year', { currency: data.currency });
  return dataTable([say('application'), say('protection'), cost], rows, 'build');
}

/**
 * The worst figures among the classes that have the same targets.
 * @param {Application} application
 * @param {Plan} plan
 */
const figureRows = (application, plan) =>
  application.worst.map(({ classes_text, figures }, index) => [
    index ? '' : applicationLink(application, plan),
    local(classes_text),
    ...figures.map(worst => [againstTarget(worst), basisShares(worst)]),
  ]);

/** @param {Plan} plan */
function buildSection(plan) {
  const rows = plan.applications.flatMap(application => figureRows(application, plan));
  const headings = [say('application'), say('failure-class'), 'RTO', 'RPO'];
  const latencies = plan.applications.flatMap(({ name, write_latency: latency }) => {
    if (!latency) return [];
    const target = say('target-is', { target: limitText(latency.target_s) });
    return remarked(`${name} (${latency.service}) ${span(latency.p99_s)}`, target);
  });
  const figures = [
    make('h2', say(data.plan ? 'figures' : 'figures-relaxed')),
    dataTable(headings, rows, 'figures'),
    footnote(say('figures-note', { share: data.search.confidence.share_percent })),
  ];
  return [
    make('h2', say(data.plan ? 'what-to-build' : 'what-to-build-closest')),
    buildTable(plan),
    rows.length ? figures : null,
    latencies.length ? make('p', say('write-p99', { list: latencies.join(say('comma')) })) : null,
  ];
}
