// The window on the run: which seconds are shown, and how people move it.

const run = data.run;
const END = run.sim_s;
const NARROWEST = 0.0005;
const view = { from: 0, to: END, lane: null, listeners: [] };

/** Shows these seconds, within the run and no narrower than half a millisecond. */
function show(from, to) {
  const span = Math.min(Math.max(to - from, NARROWEST), END);
  view.from = Math.min(Math.max((from + to - span) / 2, 0), END - span);
  view.to = view.from + span;
  view.listeners.forEach(listener => listener());
}

/** Zooms by a factor about a moment that stays in its place. */
function zoom(factor, about = (view.from + view.to) / 2) {
  show(about - (about - view.from) * factor, about + (view.to - about) * factor);
}

/** The worst outages of all services with room around them; else the faults; else everything. */
function showOutage() {
  const worst = Object.values(run.services)
    .filter(service => service.noticed)
    .map(service =>
      service.outages.reduce((one, other) =>
        other.to_s - other.onset_s > one.to_s - one.onset_s ? other : one,
      ),
    );
  const struck = run.faults.filter(fault => fault.at_s !== null);
  const spans = worst.length
    ? worst.map(one => [one.onset_s, one.to_s])
    : struck.map(fault => [fault.at_s, fault.until_s ?? fault.at_s + 10]);
  if (!spans.length) return show(0, END);
  const from = Math.min(...spans.map(span => span[0])),
    to = Math.max(...spans.map(span => span[1]));
  show(from - (to - from) * 0.08, to + (to - from) * 0.08);
}

const seconds = (s, digits = 3) => s.toFixed(digits) + ' s';

/** Round moments within the window, at most one every 90 pixels. */
function ticks(width) {
  const least = ((view.to - view.from) * 90) / width;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = [1, 2, 5, 10].map(n => n * power).find(step => least <= step);
  const digits = Math.max(0, -Math.floor(Math.log10(step) + 1e-9));
  const first = Math.ceil(view.from / step);
  const count = Math.floor(view.to / step) - first + 1;
  return Array.from({ length: count }, (_, n) => [
    (first + n) * step,
    ((first + n) * step).toFixed(digits) + ' s',
  ]);
}

const palette = new Map();

/** A colour of the style sheet by its name. */
function colour(name) {
  if (!palette.has(name))
    palette.set(
      name,
      getComputedStyle(document.documentElement)
        .getPropertyValue('--' + name)
        .trim(),
    );
  return palette.get(name);
}

/** A canvas as wide as the page, sharp on every screen. */
function sheet(canvas, height) {
  const width = canvas.clientWidth,
    sharp = window.devicePixelRatio || 1;
  canvas.style.height = height + 'px';
  canvas.width = width * sharp;
  canvas.height = height * sharp;
  const pen = canvas.getContext('2d');
  pen.scale(sharp, sharp);
  pen.font = '12px system-ui, Helvetica, Arial, sans-serif';
  pen.textBaseline = 'middle';
  return { pen, width, height };
}
