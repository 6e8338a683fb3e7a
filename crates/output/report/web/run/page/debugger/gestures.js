// Pointing at the diagram: hovering, panning, pinching, and selecting by a click, a tap or a key.

/** A press that moves fewer pixels than this is a click or a tap. */
const DRAG_MIN = 6;
/** A finger hides what it points at, so a tap also finds what is this many pixels beside it. */
const TOUCH_OFFSETS = [0, -5, 5, -10, 10];

/** The position of a pointer on the diagram. @param {MouseEvent} event */
function positionOf(event) {
  const { left, top } = $('lanes').getBoundingClientRect();
  return { x: event.clientX - left, y: event.clientY - top };
}

/** How far across the time axis `x` is, from 0 to 1. @param {number} x */
const shareAt = x => (x - GUTTER) / ($('lanes').clientWidth - GUTTER);

/** @param {number} x */
const timeAt = x => view.from + shareAt(x) * (view.to - view.from);

/** @param {PointerEvent} event */
function showTip(event) {
  const { x, y } = positionOf(event);
  const found = GUTTER <= x ? hits.findLast(hit => hit.near(x, y)) : undefined;
  const tip = $('tip');
  tip.hidden = !found;
  if (!found) return;
  tip.textContent = found.text;
  tip.style.left = Math.min(x + 14, $('lanes').clientWidth - tip.offsetWidth) + 'px';
  tip.style.top = $('lanes').offsetTop + y + 16 + 'px';
}

/** @param {number | null} lane Null stands for all processes. */
function showMessagesOf(lane) {
  view.lane = lane;
  $('process').value = String(lane ?? '');
  $('messages').checked ||= lane !== null;
  show(view.from, view.to);
}

/** @param {PointerEvent} event */
function selectAt(event) {
  const { x, y } = positionOf(event);
  if (x < GUTTER) {
    const lane = order[Math.floor((y - lanesTop) / ROW)] ?? null;
    return showMessagesOf(lane === view.lane ? null : lane);
  }
  for (const offset of event.pointerType === 'touch' ? TOUCH_OFFSETS : [0]) {
    const found = hits.findLast(hit => hit.select && hit.near(x + offset, y));
    if (found?.select) return found.select();
  }
  // What a tip would say about a bar is otherwise hidden from a touch screen.
  const bar = hits.findLast(hit => hit.near(x, y));
  selectInstant(timeAt(x), bar?.text);
}

/** By pressed pointer: where it is, and the time that stays under it. */
const pressed = new Map();
/** Where the press began, or null once it has become a drag or a pinch. @type {number | null} */
let pressX = null;

/** Pans for one pointer, and also zooms for two. */
function followPointers() {
  const [first, second] = pressed.values();
  const apart = second ? shareAt(second.x) - shareAt(first.x) : 0;
  const pinched = apart ? (second.time - first.time) / apart : 0;
  // Fingers that have crossed would reverse the axis.
  const length = 0 < pinched ? pinched : view.to - view.from;
  const from = first.time - shareAt(first.x) * length;
  show(from, from + length);
}

function listenToDiagram() {
  const lanes = $('lanes');
  lanes.onpointerdown = event => {
    if (event.button !== 0) return;
    const { x } = positionOf(event);
    pressed.set(event.pointerId, { x, time: timeAt(x) });
    pressX = pressed.size === 1 ? x : null;
    // A script's events have no pointer to capture.
    if (event.isTrusted) lanes.setPointerCapture(event.pointerId);
  };
  lanes.onpointermove = event => {
    const pointer = pressed.get(event.pointerId);
    if (!pointer) return showTip(event);
    pointer.x = positionOf(event).x;
    if (pressX !== null && Math.abs(pointer.x - pressX) < DRAG_MIN) return;
    pressX = null;
    followPointers();
  };
  lanes.onpointerup = event => {
    if (pressed.delete(event.pointerId) && pressX !== null) selectAt(event);
  };
  lanes.onpointercancel = event => pressed.delete(event.pointerId);
  lanes.onpointerleave = () => ($('tip').hidden = true);
  lanes.ondblclick = event => zoom(0.4, timeAt(positionOf(event).x));
  lanes.onwheel = event => {
    // Without one of these keys, the wheel scrolls the page.
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoom(Math.exp(event.deltaY * 0.004), timeAt(positionOf(event).x));
  };
  lanes.onkeydown = event => {
    const step = (view.to - view.from) / 5;
    /** @type {Record<string, () => void>} */
    const actions = {
      ArrowLeft: () => show(view.from - step, view.to - step),
      ArrowRight: () => show(view.from + step, view.to + step),
      Enter: () => selectInstant((view.from + view.to) / 2),
      '+': () => zoom(0.5),
      '=': () => zoom(0.5),
      '-': () => zoom(2),
      0: () => show(0, END),
    };
    if (!actions[event.key]) return;
    event.preventDefault();
    actions[event.key]();
  };
}
