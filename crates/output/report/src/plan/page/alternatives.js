// The options that were not chosen: other protections, and the finalists that failed.

const PROTECTIONS = ['none', 'backups', 'standby', 'active-active', 'synchronous'];

/** @param {Application} application @param {string} protection */
function alternativeCell(application, protection) {
  if (protection === application.protection) return make('b', say('chosen'));
  const other = application.alternatives.find(option => option.protection === protection);
  if (!other) return make('span', say('excluded'), 'lacking');
  if (other.annual_cost !== null) return `≥\u00a0${money(other.annual_cost)}`;
  const limits = local(other.ruled_out_text);
  return make('span', limits ? say('ruled-out', { limits }) : say('no-such-plan'), 'lacking');
}

/** @param {Plan} plan */
function alternativesSection(plan) {
  const headings = [say('application'), ...PROTECTIONS.map(name => say('protection.' + name))];
  const rows = plan.applications.map(application => [
    application.name,
    ...PROTECTIONS.map(protection => alternativeCell(application, protection)),
  ]);
  return [
    make('h2', say('alternatives')),
    make('p', say('alternatives-note', { cost: money(plan.annual_cost) })),
    dataTable(headings, rows, 'options'),
  ];
}

function rejectedSection() {
  const headings = ['application', 'option', 'estate-cost', 'result', 'verdict'];
  const rows = data.rejected.map(rejection => [
    rejection.application,
    local(rejection.option_text),
    money(rejection.annual_cost),
    local(rejection.miss_text),
    verdictLabel(rejection.verdict),
  ]);
  const table = dataTable(headings.map(key => say(key)), rows, '');
  return rows.length ? [make('h2', say('rejected')), table] : null;
}
