// The assumptions, each marked as measured, published or assumed.

/** @param {Assumption} assumption */
function assumptionValue({ name, value, unit }) {
  if (value === null) return '';
  if (unit === 's') return span(value);
  if (unit === 'money')
    return `${formatNumber(value)} ${assessment.currency} ${named('per.', name)}`;
  if (unit === 'per-year' && 0 < value && value < 1)
    return say('once-in', { years: Number((1 / value).toPrecision(2)) });
  return unit ? say('unit.' + unit, { value: formatNumber(value) }) : formatNumber(value);
}

/** The systems whose failovers were timed on a testbed, by a role that shows their presence. */
const TIMED_SYSTEMS = { namenode: 'HDFS', zookeeper: 'ZooKeeper', metastore: 'Metastore' };
const BETWEEN_SITES = [
  'multi-site-behaviour',
  'link-bandwidth',
  'network-price',
  'automation-staff',
];

function timedSystems() {
  const sites = data.designs.flatMap(design => design.sites);
  const roles = sites.flatMap(site => site.roles.map(([role]) => role));
  return Object.entries(TIMED_SYSTEMS).flatMap(([role, name]) => (roles.includes(role) ? name : []));
}

/** Whether it bears on anything that this page shows. @param {Assumption} assumption */
function assumptionApplies({ name }) {
  if (name === 'tier-thresholds') return hasTiers;
  if (name === 'failover-timing') return 0 < timedSystems().length;
  const isOneSite = data.designs.every(design => design.sites.length === 1);
  return !(isOneSite && BETWEEN_SITES.includes(name));
}

/** @param {Assumption} assumption */
function assumptionSubject({ name, subject }) {
  if (name === 'failover-timing') return timedSystems().join(' · ');
  if (subject === null) return '';
  return disasters.includes(subject) ? named('disaster.', subject) : called(subject);
}

function renderAssumptions() {
  const applying = assessment.assumptions.filter(assumptionApplies);
  const groups = groupBy(applying, ({ name, value, basis, source }) =>
    JSON.stringify([name, value, basis, source]),
  );
  const rows = groups.map(group => {
    const [first] = group;
    const subjects = group.map(assumptionSubject).join(' · ');
    return [
      [named('assumption.', first.name), make('small', subjects)],
      assumptionValue(first),
      make('span', say('basis.' + first.basis), `basis ${first.basis}`),
      first.source && translated(first.source),
    ];
  });
  const headings = ['assumption', 'value', 'basis', 'source'].map(key => say(key));
  fill('assumptions', [make('h2', say('assumptions')), dataTable(headings, rows, '')]);
}
