// Shows the servers' states at an instant, from the snapshots in the page.

/** The role of each lane in words, such as `NameNode`. */
const titles = new Map(data.roles.flatMap(role => role.lanes.map(lane => [lane, role.title])));

/** @param {number} lane */
const fullName = lane => `${titles.get(lane) ?? ''} ${data.lanes[lane].name}`.trim();

/**
 * A server's state, summary and stored data in a snapshot, or null if it is no server.
 * @param {number} lane
 * @param {number} snapshot
 */
function serverState(lane, snapshot) {
  const change = data.states.lanes[lane]?.findLast(([since]) => since <= snapshot);
  if (!change) return null;
  const [state, summary, ...stored] = change.slice(1).map(text => data.states.texts[text]);
  return { state, summary, stored };
}

/** The servers whose stored data is unfolded. They stay so from one choice to the next. */
const unfolded = new Set();

/** @param {number} lane @param {number} snapshot @param {boolean} isInvolved */
function serverRow(lane, snapshot, isInvolved) {
  const now = serverState(lane, snapshot);
  if (!now) return null;
  const before = serverState(lane, snapshot - 1)?.state ?? now.state;
  const line = [
    make('b', data.lanes[lane].name),
    ' ',
    make('span', now.state, 'state'),
    before === now.state ? null : make('span', ` (was ${before})`, 'faint'),
    make('div', now.summary),
  ];
  const className = isInvolved ? 'involved' : '';
  if (!now.stored.length) return make('li', make('div', line, 'plain'), className);

  const stored = now.stored.map(text => make('div', make('code', text), 'stored'));
  const details = make('details', [make('summary', line), stored]);
  details.open = unfolded.has(lane);
  details.ontoggle = () => (details.open ? unfolded.add(lane) : unfolded.delete(lane));
  return make('li', details, className);
}

/**
 * The last snapshot up to a choice, with the processes that it involves first.
 * @param {Choice} choice
 * @returns {Content}
 */
function statesAt({ at, lanes }) {
  const snapshot = data.states.instants.findLastIndex(instant => instant <= at);
  const time = (at / 1e6).toFixed(6);
  const trace = `${run.reproduce.replace(' run ', ' trace ')} --state-at ${time}s`;
  if (snapshot < 0)
    return [make('p', 'This page has no state this early. To see it, run:'), command(trace)];

  const taken = data.states.instants[snapshot];
  const gap = span((at - taken) / 1e6);
  const caution = `These states are from ${gap} earlier. For the selected instant, run:`;
  const servers = [...new Set([...lanes.toReversed(), ...order])];
  const rows = servers.map(lane => serverRow(lane, snapshot, lanes.includes(lane)));
  return [
    make('h3', `Servers at ${seconds(taken / 1e6, 6)}`),
    taken === at ? null : [make('p', caution, 'doubt'), command(trace)],
    make('ul', rows, '', { id: 'servers' }),
  ];
}
