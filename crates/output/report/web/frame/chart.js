// A chart of recovery time against annual cost. Markers carry the row numbers of a table.

const CHART = { width: 400, height: 350, left: 62, right: 386, top: 34, bottom: 306, radius: 10 };
/** Grid lines, in seconds. */
const CHART_TIMES = [0.01, 0.1, 1, 10, 60, 600, 3600, 21600, 86400, 604800, 5184000, 31536000];

/** Up to five round values from zero. @param {number} max */
function costTicks(max) {
  const magnitude = 10 ** Math.floor(Math.log10(max / 4));
  const step = magnitude * ([1, 2, 5].find(factor => max < 5 * magnitude * factor) ?? 10);
  return Array.from({ length: Math.floor(max / step) + 1 }, (_, index) => index * step);
}

/**
 * The nearest position at which a marker covers no other.
 * @param {number} x
 * @param {number} y
 * @param {number[][]} taken
 */
function freePosition(x, y, taken) {
  const { radius, left, right, top, bottom } = CHART;
  const candidates = [0, 22, 44, 66].flatMap(distance =>
    [0, 1, 2, 3, 4, 5].map(sixth => [
      x + distance * Math.sin((sixth * Math.PI) / 3),
      y - distance * Math.cos((sixth * Math.PI) / 3),
    ]),
  );
  const free = candidates
    .filter(([cx, cy]) => left <= cx && cx <= right && top <= cy && cy <= bottom)
    .find(([cx, cy]) => taken.every(([tx, ty]) => Math.hypot(cx - tx, cy - ty) >= 2 * radius));
  return free ?? [x, y];
}

/**
 * @param {{ cost: number, seconds: number, label: number, className: string, title: string }[]} points
 * @param {{ title: string, costLabel: string, target?: number | null }} frame
 */
function costChart(points, { title, costLabel, target }) {
  if (points.length < 2) return null;
  const { width, height, left, right, top, bottom, radius } = CHART;
  const times = points.map(point => point.seconds).concat(target || []);
  const [shortest, longest] = [Math.min(...times) / 1.5, Math.max(...times) * 1.5];
  const low = CHART_TIMES.findLast(time => time <= shortest) ?? shortest;
  const high = CHART_TIMES.find(time => time >= longest) ?? longest;
  const maxCost = 1.05 * Math.max(1, ...points.map(point => point.cost));
  /** @param {number} cost */
  const xOf = cost => left + ((right - left) * cost) / maxCost;
  /** @param {number} time */
  const yOf = time => bottom - ((bottom - top) * Math.log(time / low)) / Math.log(high / low);

  /** @type {number[][]} */
  const taken = [];
  const leaders = shape('g', { class: 'leaders' });
  const markers = points.map(({ cost, seconds, label, className, title }) => {
    const [x, y] = [xOf(cost), yOf(seconds)];
    const [cx, cy] = freePosition(x, y, taken);
    taken.push([cx, cy]);
    leaders.append(shape('path', { d: `M${x},${y}L${cx},${cy}` }));
    return shape('g', { class: `marker ${className}` }, [
      shape('title', {}, title),
      shape('circle', { cx, cy, r: radius }),
      shape('text', { x: cx, y: cy + 4, class: 'middle' }, label),
    ]);
  });

  const compact = new Intl.NumberFormat(state.language, { notation: 'compact' });
  const viewBox = `0 0 ${width} ${height}`;
  return shape('svg', { viewBox, class: 'chart', role: 'img', 'aria-label': title }, [
    shape('text', { x: 0, y: 14, class: 'title' }, title),
    CHART_TIMES.filter(time => low <= time && time <= high).map(time => [
      shape('path', { d: `M${left},${yOf(time)}H${right}`, class: 'rule' }),
      shape('text', { x: left - 8, y: yOf(time) + 4, class: 'end' }, exact(time)),
    ]),
    costTicks(maxCost).map(cost =>
      shape('text', { x: xOf(cost), y: bottom + 18, class: 'middle' }, compact.format(cost)),
    ),
    shape('text', { x: right, y: bottom + 37, class: 'end' }, costLabel),
    target
      ? shape('g', { class: 'target' }, [
          shape('path', { d: `M${left},${yOf(target)}H${right}` }),
          shape('text', { x: left + 2, y: yOf(target) + 13 }, say('target.rto_s')),
        ])
      : null,
    leaders,
    markers,
  ]);
}
