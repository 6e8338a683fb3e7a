// The panel that shows what is selected: its messages with their fields, and the servers' states.

/** The messages that are listed for one choice. */
const LISTED_MAX = 6;

/** @type {Choice | null} */
let selected = null;

/** @param {number} s */
const microseconds = s => Math.round(s * 1e6);

/** @param {Message} message */
const route = ({ from, to }) => `${data.lanes[from].name} → ${data.lanes[to].name}`;

/** @param {Message} message @returns {Choice} */
const messageChoice = message => ({
  at: microseconds(message.read ?? message.sent),
  title: `${fullName(message.from)} sent a message to ${fullName(message.to)}`,
  lanes: [message.from, message.to],
  messages: [message],
});

/** @param {number} s @param {string} [text] What the diagram shows there. */
function selectInstant(s, text) {
  const at = microseconds(Math.min(Math.max(s, 0), END));
  select({ at, title: `The run at ${seconds(at / 1e6, 6)}`, text: text ?? '', lanes: [] });
}

/**
 * For an event, what its process received and sent then. For a bare instant, the latest messages
 * that pass the diagram's filters.
 * @param {Choice} choice
 */
function messagesAt({ at, lanes }) {
  const lane = lanes.at(-1);
  if (lane === undefined) {
    const earlier = messages.filter(one => microseconds(one.sent) <= at && passesFilter(one));
    return earlier.slice(-LISTED_MAX);
  }
  const received = messages.filter(one => one.to === lane && microseconds(one.read ?? -1) === at);
  const sent = messages.filter(one => one.from === lane && microseconds(one.sent) === at);
  return [...received, ...sent];
}

/** @param {Message} message */
function messageRow(message) {
  const { sent, read, kind, fields, refusal } = message;
  const open = make('button', route(message), '', { type: 'button' });
  open.onclick = () => {
    select(messageChoice(message));
    // The button has been replaced, and would take the focus with it.
    $('inspector').focus({ preventScroll: true });
  };
  const fate = read === null ? 'never received' : `received ${span(read - sent)} later`;
  return make('li', [
    make('div', [open, ' ', kind]),
    fields ? make('code', fields, 'fields') : null,
    refusal ? make('div', refusal, 'bad') : null,
    make('div', `sent at ${seconds(sent, 6)}, ${fate}`, 'faint'),
  ]);
}

/** @param {Choice} choice @returns {Content} */
function messageList(choice) {
  const { from_s: from, to_s: to } = data.messages;
  const isCovered = microseconds(from) <= choice.at && choice.at <= microseconds(to);
  if (!choice.messages && !isCovered) {
    const period = `${seconds(from, 0)} to ${seconds(to, 0)}`;
    return make('p', `This page has messages only from ${period}. hadr trace has all.`, 'faint');
  }
  const found = choice.messages ?? messagesAt(choice);
  if (!found.length) return null;
  const more = found.length - LISTED_MAX;
  return [
    make('h3', choice.lanes.length ? 'Messages' : 'Last messages'),
    make('ul', found.slice(0, LISTED_MAX).map(messageRow), '', { id: 'listed' }),
    0 < more ? make('p', `It sent ${more} more.`, 'faint') : null,
  ];
}

/** Shows a choice in the panel, and marks it in its list and in the diagram. @param {Choice} choice */
function select(choice) {
  selected?.row?.removeAttribute('aria-current');
  selected = choice;
  choice.row?.setAttribute('aria-current', 'true');

  const s = choice.at / 1e6;
  $('instant').value = s.toFixed(6);
  const content = make('div', [
    make('h2', choice.title, '', { 'aria-live': 'polite' }),
    make('p', choice.text ?? `at ${seconds(s, 6)}`, 'faint'),
    messageList(choice),
    statesAt(choice),
  ]);
  $('choice').replaceChildren(content);
  $('inspector').classList.add('open');

  const half = (view.to - view.from) / 2;
  if (s < view.from || view.to < s) show(s - half, s + half);
  else show(view.from, view.to);
}

/** Selects the neighbouring row of a list, or else the neighbouring snapshot. @param {1 | -1} by */
function selectNeighbour(by) {
  const row = selected?.row;
  if (row?.isConnected) {
    const neighbour = by < 0 ? row.previousElementSibling : row.nextElementSibling;
    if (neighbour instanceof HTMLElement) neighbour.click();
    return;
  }
  const { instants } = data.states;
  const at = selected?.at ?? microseconds(view.from);
  const next = by < 0 ? instants.findLast(one => one < at) : instants.find(one => at < one);
  if (next !== undefined) selectInstant(next / 1e6);
}

function closeInspector() {
  $('inspector').classList.remove('open');
}

$('previous').onclick = () => selectNeighbour(-1);
$('next').onclick = () => selectNeighbour(1);
$('close').onclick = closeInspector;
$('instant').max = String(END);
$('instant').onchange = () => {
  const s = $('instant').valueAsNumber;
  if (Number.isFinite(s)) selectInstant(s);
};
document.addEventListener('keydown', event => {
  if (event.key === 'Escape') closeInspector();
});
