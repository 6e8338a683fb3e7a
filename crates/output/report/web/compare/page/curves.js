// Curves: where the runs of a cell lie: over time, on a line, by phase.

const MARKS = [
  0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600, 7200, 14400, 86400,
];

/** Places on an axis of time, by logarithm; what nobody noticed stands at its beginning. */
function scale(spans, width) {
  const seen = spans.filter(s => s > 0);
  const least = (seen.length ? Math.min(...seen) : 1) / 2;
  const most = Math.max(...seen, least * 4) * 1.5;
  const place = s => (s <= least ? 0 : (width * Math.log(s / least)) / Math.log(most / least));
  let last = -40; // a label needs its room at both ends, too
  const marks = MARKS.filter(s => {
    const clear = last + 55 < place(s) && place(s) < width - 14;
    if (clear) last = place(s);
    return clear;
  });
  return { place, marks };
}

/** Share of runs that are not back, with its 95 % interval: a staircase. */
function survivalCurve(steps, runs, censored) {
  const [width, height, left, top] = [430, 170, 46, 8];
  const { place, marks } = scale(
    steps.map(step => step[0]),
    width,
  );
  const x = s => left + place(s);
  const y = share => top + (1 - share) * height;
  const points = [
    [left, 1, 1, 1],
    ...steps.map(([s, share, low, high]) => [x(s), share, low, high]),
  ];
  const end = left + width;
  const stairs = of => {
    let path = '';
    points.forEach((point, n) => {
      const value = y(point[of] ?? point[1]);
      path += n ? `H${point[0].toFixed(1)}V${value.toFixed(1)}` : `M${left},${value.toFixed(1)}`;
    });
    return path + `H${end}`;
  };
  const corners = of =>
    points.flatMap(([at], n) => {
      const value = y(points[n][of] ?? points[n][1]);
      const next = points[n + 1]?.[0] ?? end;
      return [
        [at, value],
        [next, value],
      ];
    });
  const band = [...corners(3), ...corners(2).reverse()].map(at => at.map(n => n.toFixed(1)).join());
  const rule = share => [
    shape('path', { d: `M${left},${y(share)}H${end}`, class: 'rule' }),
    shape('text', { x: left - 6, y: y(share) + 4, class: 'end' }, percent(share)),
  ];
  const tick = s => [
    shape('path', { d: `M${x(s)},${top}V${top + height}`, class: 'rule' }),
    shape('text', { x: x(s), y: top + height + 16, class: 'middle' }, exact(s)),
  ];
  const label = say('survival-note', { runs, censored });
  return shape(
    'svg',
    { viewBox: `0 0 ${end + 14} ${top + height + 24}`, role: 'img', 'aria-label': label },
    [
      [0, 0.5, 1].map(rule),
      marks.map(tick),
      shape('polygon', { points: band.join(' '), class: 'band' }),
      shape('path', { d: stairs(1), class: 'curve' }),
    ],
  );
}

/** What the strips beneath are measured by. */
const axis = (place, marks) =>
  shape(
    'svg',
    { viewBox: '0 0 162 14', class: 'strip' },
    marks.map(s => shape('text', { x: place(s) + 1, y: 11, class: 'middle' }, exact(s))),
  );

/** The same on one line, to be read beside others: a stroke for each span that was seen. */
function strip(spans, place) {
  const stroke = s => shape('path', { d: `M${(place(s) + 1).toFixed(1)},3V15` });
  return shape('svg', { viewBox: '0 0 162 18', class: 'strip', 'aria-hidden': true }, [
    shape('path', { d: 'M0,16.5H162', class: 'rule' }),
    spans.map(stroke),
  ]);
}

const phaseNames = unique(
  cells.flatMap(cell => Object.values(cell.services).flatMap(one => one.phases.map(p => p.name))),
);
/** There are more phases than colours: the second round of these is hatched. */
function phaseKind(name) {
  const place = phaseNames.indexOf(name);
  return `phase${place % 14}${place < 14 ? '' : ' hatched'}`;
}

const phaseKey = name => make('span', [make('i', '', phaseKind(name)), named('phase.', name)]);

/** Where the mean RTO goes; a part is as wide as it is long. */
function phaseBar(phases) {
  const part = ({ name, mean_s }) => ({
    className: phaseKind(name),
    size: mean_s,
    title: `${named('phase.', name)} ${span(mean_s)}`,
  });
  return stackedBar(phases.map(part));
}

function phaseTable(phases) {
  const row = ({ name, mean_s }) =>
    make('tr', [make('td', phaseKey(name)), make('td', span(mean_s))]);
  return make('table', phases.map(row), 'legend');
}
