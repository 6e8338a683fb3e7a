// Plots the main metrics over the time range that the timeline shows.

/** The plot area of a chart, in pixels. */
const CHART = { left: 44, top: 10, bottom: 90, height: 112 };

/** @typedef {{ from: number, to: number, value: number | null }} Step */

/**
 * @param {Series} series
 * @param {number} interval Seconds between scrapes.
 * @returns {Step[]}
 */
function stepsOf(series, interval) {
  let to = 0;
  return series.runs.map(([value, length]) => ({ value, from: to, to: (to += length * interval) }));
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {Step[][]} lines
 */
function drawChart(canvas, lines) {
  const { pen, width } = sheet(canvas, CHART.height);
  const { left, top, bottom } = CHART;
  const visible = lines.map(line => line.filter(one => view.from < one.to && one.from < view.to));
  const highest = visible.flat().reduce((most, step) => Math.max(most, step.value ?? 0), 1);
  /** @param {number} time */
  const x = time =>
    left + Math.min(Math.max((time - view.from) / (view.to - view.from), 0), 1) * (width - left);
  /** @param {number} value */
  const y = value => bottom - (value / highest) * (bottom - top);

  pen.fillStyle = colour('panel');
  pen.fillRect(left, top - 5, width - left, bottom - top + 10);
  pen.fillStyle = colour('faint');
  pen.textAlign = 'right';
  for (const value of highest <= 3 ? Array(highest + 1).keys() : [0, highest])
    pen.fillText(value.toLocaleString('en', { notation: 'compact' }), left - 6, y(value));
  pen.textAlign = 'center';
  for (const [time, text] of ticks(width * 1.3))
    if (x(time) < width - 20) pen.fillText(text, x(time), bottom + 15);

  pen.strokeStyle = colour('ink');
  pen.setLineDash([3, 3]);
  for (const { at_s: time } of run.faults) {
    if (time === null || time < view.from || view.to < time) continue;
    pen.moveTo(x(time), top - 5);
    pen.lineTo(x(time), bottom + 5);
  }
  pen.stroke();
  pen.setLineDash([]);
  pen.lineWidth = 1.5;
  visible.forEach((line, index) => {
    // A small offset keeps series with equal values visible.
    const offset = (index - (lines.length - 1) / 2) * 1.5;
    pen.strokeStyle = colour(`series${index}`);
    pen.beginPath();
    line.forEach(({ from, to, value }, at) => {
      if (value === null) return;
      pen[at && line[at - 1].value !== null ? 'lineTo' : 'moveTo'](x(from), y(value) + offset);
      pen.lineTo(x(to), y(value) + offset);
    });
    pen.stroke();
  });
}

/**
 * @param {Chart} chart
 * @param {number} interval Seconds between scrapes.
 * @returns {HTMLElement}
 */
function chartFigure(chart, interval) {
  const lines = chart.series.map(series => stepsOf(series, interval));
  const canvas = document.createElement('canvas');
  canvas.ariaLabel = `${chart.name} over time`;
  const legend = make('div', []);
  /** @param {number} time NaN shows the names only. */
  const showValues = time => {
    const keys = chart.series.map(({ name }, index) => {
      const step = lines[index].find(one => one.from <= time && time < one.to);
      const key = make('span', step ? `${name} = ${step.value ?? 'none'}` : name);
      key.style.borderColor = `var(--series${index})`;
      return key;
    });
    legend.replaceChildren(...keys, chart.omitted ? `${chart.omitted} more not shown` : '');
  };
  canvas.onpointermove = event => {
    const share = (event.offsetX - CHART.left) / (canvas.clientWidth - CHART.left);
    showValues(view.from + share * (view.to - view.from));
  };
  const showSelected = () => showValues($('instant').valueAsNumber);
  canvas.onpointerleave = showSelected;
  view.listeners.push(() => drawChart(canvas, lines), showSelected);
  const caption = make('figcaption', [make('b', chart.name), make('div', chart.help, 'faint')]);
  return make('figure', [caption, canvas, legend]);
}

if (data.metrics?.charts.length) {
  const interval = data.metrics.interval_ms / 1000;
  $('charts').append(...data.metrics.charts.map(chart => chartFigure(chart, interval)));
  $('metrics').hidden = false;
}
