// The annual cost by item and by application, and the targets that raise it most.

const COST_ITEMS = 'servers staff facilities network energy object_storage on_demand'.split(' ');

/** @param {Plan} plan */
function costSection({ annual_cost: total, cost, shared_cost, applications }) {
  const items = unique([...COST_ITEMS, ...Object.keys(cost)]).filter(item => cost[item]);
  /** @param {Content} name @param {(item: string) => number} amountOf @param {number} sum */
  const row = (name, amountOf, sum) => [
    name,
    ...items.map(item => (amountOf(item) ? formatNumber(amountOf(item)) : '')),
    make('b', formatNumber(sum)),
    total ? shareText(sum / total) : '',
  ];
  /** @param {string} item */
  const sharedAmount = item => applications.reduce((rest, it) => rest - it.cost[item], cost[item]);
  const rows = [
    ...applications.map(own => row(own.name, item => own.cost[item], own.annual_cost)),
    row(say('shared'), sharedAmount, shared_cost),
    row(say('total'), item => cost[item], total),
  ];
  const headings = [say('application'), ...items.map(item => named('cost.', item))];
  return [
    make('h2', say('cost-a-year', { currency: data.currency })),
    dataTable([...headings, say('total'), say('cost-share')], rows, 'amounts'),
    footnote(say('cost-note')),
  ];
}

/** @param {Plan} plan */
const savingsSection = plan => [
  make('h2', say('costliest-targets')),
  bullets(plan.costliest_targets.map(saving => local(saving.text))) ??
    make('p', data.unfinished ? say('targets-not-known') : say('no-costly-target')),
];
