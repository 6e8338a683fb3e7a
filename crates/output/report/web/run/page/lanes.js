// The lanes: who was what, faults, requests, messages, the critical path, and the phases beneath.

const GUTTER = innerWidth < 600 ? 84 : 132,
  ROW = 21,
  BAR = 13,
  AXIS = 24,
  MESSAGES_DRAWN = 6000;
const order = data.order;
const row = new Map(order.map((id, place) => [id, place]));
const faults = run.faults
  .map((fault, n) => ({ ...fault, lanes: data.struck[n] }))
  .filter(fault => fault.at_s !== null);
const services = Object.entries(run.services);
const phaseNames = [
  ...new Set(services.flatMap(([, service]) => service.phases.map(phase => phase.name))),
];
const phaseColour = name => colour('phase' + (phaseNames.indexOf(name) % 8));
const strong = state => ['active', 'leader', 'controller'].includes(state);
const splits = Object.entries(run.split_brain).filter(([, found]) => found.grade);

const lanesTop = AXIS + faults.length * ROW;
const servicesTop = lanesTop + order.length * ROW + 10;
const bandY = n => servicesTop + n * (ROW + 8) + ROW / 2; // services, then split brains
const laneY = id => lanesTop + row.get(id) * ROW + ROW / 2;
const pathY = id => laneY(id) + BAR / 2 + 1; // beneath the bar, whose words stay readable

// Each message is four numbers: the time since the previous one, its latency, route and fields.
const messages = [];
for (let n = 0, sent = 0; n < data.messages.numbers.length; n += 4) {
  const { numbers, routes, refusals, texts } = data.messages;
  const [gap, latency, route, fields] = numbers.slice(n, n + 4);
  const [from, to, kind] = routes[route];
  sent += gap;
  messages.push({
    sent: sent / 1e6,
    read: latency < 0 ? null : (sent + latency) / 1e6,
    from,
    to,
    kind: texts[kind],
    fields: texts[fields],
    refusal: texts[refusals[n / 4]] ?? '',
  });
}

let hits = []; // what the pointer may find: a test, a text and any action, the topmost last

function draw() {
  const { pen, width, height } = sheet($('lanes'), bandY(services.length + splits.length) - 4);
  const x = s => GUTTER + ((s - view.from) / (view.to - view.from)) * (width - GUTTER);
  hits = [];
  const box = (from, to, y, tall, text) => {
    const [left, right] = [
      Math.max(x(from), GUTTER),
      Math.min(Math.max(x(to), x(from) + 1), width),
    ];
    if (right <= left) return null;
    if (text)
      hits.push({
        near: (px, py) => left - 2 <= px && px <= right + 2 && Math.abs(py - y) <= tall / 2,
        text,
      });
    return [left, y - tall / 2, right - left, tall];
  };
  const label = (area, text, ink) => {
    if (!area || area[2] < pen.measureText(text).width + 8) return false;
    pen.fillStyle = ink;
    pen.fillText(text, area[0] + 5, area[1] + area[3] / 2 + 0.5);
    return true;
  };
  const stroke = (points, ink, wide = 1, dash = []) => {
    pen.strokeStyle = ink;
    pen.lineWidth = wide;
    pen.setLineDash(dash);
    pen.beginPath();
    points.forEach(([px, py], n) => (n ? pen.lineTo(px, py) : pen.moveTo(px, py)));
    pen.stroke();
    pen.setLineDash([]);
  };

  order.forEach((id, place) => {
    if (place % 2) return;
    pen.fillStyle = colour('panel');
    pen.fillRect(0, lanesTop + place * ROW, width, ROW);
  });
  pen.save();
  pen.beginPath();
  pen.rect(GUTTER, 0, width - GUTTER, height);
  pen.clip();
  for (const [at, text] of ticks(width - GUTTER)) {
    stroke(
      [
        [x(at), AXIS - 6],
        [x(at), height],
      ],
      colour('rule'),
    );
    const half = pen.measureText(text).width / 2;
    if (x(at) - half < GUTTER || width < x(at) + half) continue;
    pen.fillStyle = colour('faint');
    pen.fillText(text, x(at) - half, AXIS / 2 - 1);
  }
  drawSpells(pen, box, label);
  drawFaults(pen, x, box, label, stroke, height);
  drawRequests(pen, x, box, stroke);
  drawStory(pen, x);
  if ($('messages').checked) drawMessages(x, stroke);
  drawServices(pen, box, label);
  drawSplits(pen, box, label);
  if ($('path').checked) drawPaths(x, stroke);
  if (selected) drawSelection(pen, x, stroke, height);
  pen.restore();
  drawNames(pen);
  $('window').textContent = `${seconds(view.from)} to ${seconds(view.to)}` + messagesShown();
}

function drawSelection(pen, x, stroke, height) {
  const px = x(selected.at / 1e6);
  stroke(
    [
      [px, AXIS - 6],
      [px, height],
    ],
    colour('selected'),
    1.5,
  );
  const lane = selected.lanes.at(-1);
  if (!row.has(lane)) return;
  pen.beginPath();
  pen.arc(px, laneY(lane), 7, 0, 7);
  pen.stroke();
}

function drawSpells(pen, box, label) {
  for (const [lane, from, to, state, resource] of data.spells) {
    if (!row.has(lane) || to / 1e6 < view.from || view.to < from / 1e6) continue;
    const about =
      `${data.lanes[lane].name} ${state}${resource ? ' for ' + resource : ''}\n` +
      `${seconds(from / 1e6)} to ${seconds(to / 1e6)}`;
    const area = box(from / 1e6, to / 1e6, laneY(lane), BAR, about);
    if (!area) continue;
    pen.fillStyle = state === 'stopped' ? hatch(pen, colour('faint')) : colour(state);
    pen.fillRect(...area);
    if (state !== 'up') label(area, state, colour(strong(state) ? 'on-dark' : 'on-light'));
  }
}

/** Slanted lines: told from plain colours without seeing any. */
function hatch(pen, ink) {
  const tile = document.createElement('canvas');
  tile.width = tile.height = 6;
  const brush = tile.getContext('2d');
  brush.strokeStyle = ink;
  brush.lineWidth = 1.5;
  brush.beginPath();
  for (const shift of [-6, 0, 6]) {
    brush.moveTo(shift, 6);
    brush.lineTo(shift + 6, 0);
  }
  brush.stroke();
  return pen.createPattern(tile, 'repeat');
}

function drawFaults(pen, x, box, label, stroke, height) {
  faults.forEach((fault, n) => {
    const until = fault.until_s ?? END;
    const text = `${data.fault_kinds[fault.kind]} ${fault.target}`;
    const about =
      `${text}\nat ${seconds(fault.at_s)}, ` +
      (fault.until_s === null || END < fault.until_s
        ? 'not healed when the run ended'
        : fault.until_s > fault.at_s
          ? `healed after ${span(fault.until_s - fault.at_s)}`
          : 'instantaneous');
    const y = AXIS + n * ROW + ROW / 2;
    if (until < view.from || view.to < fault.at_s) {
      // beyond the window: where to look for it
      const before = until < view.from;
      const when = `${text} at ${seconds(fault.at_s)}`;
      const aside = before ? `◂ ${when}` : `${when} ▸`;
      pen.fillStyle = colour('faint');
      pen.fillText(aside, before ? GUTTER + 5 : x(view.to) - pen.measureText(aside).width - 5, y);
      return;
    }
    pen.globalAlpha = 0.16;
    for (const lane of fault.lanes.filter(lane => row.has(lane))) {
      const area = box(fault.at_s, until, laneY(lane), ROW, about);
      pen.fillStyle = colour('fault');
      if (area) pen.fillRect(...area);
    }
    pen.globalAlpha = 1;
    const area = box(fault.at_s, until, y, BAR, about);
    pen.fillStyle = colour('fault');
    if (area) pen.fillRect(...area);
    if (!label(area, text, colour('on-dark')) && area) {
      pen.fillStyle = colour('fault');
      pen.fillText(text, area[0] + area[2] + 5, y);
    }
    stroke(
      [
        [x(fault.at_s), y],
        [x(fault.at_s), height],
      ],
      colour('fault'),
      1,
      [3, 3],
    );
  });
}

const HEARD = ['succeeded', 'succeeded (slow)', 'failed', 'no response'];

// A request lies in the page as five numbers: since the one before, duration, client, service, end.
const requests = [];
for (let n = 0, made = 0; n < data.requests.length; n += 5) {
  made += data.requests[n];
  const [, took, lane, service, heard] = data.requests.slice(n, n + 5);
  requests.push({ from: made / 1e6, to: (made + took) / 1e6, lane, service, heard });
}
requests.sort((one, other) => Math.min(one.heard, 1) - Math.min(other.heard, 1)); // the bad on top

function drawRequests(pen, x, box, stroke) {
  for (const { from, to, lane, service, heard } of requests) {
    if (!row.has(lane) || to < view.from || view.to < from) continue;
    const y = laneY(lane);
    const about =
      `${data.lanes[lane].name}: ${services[service][0]}\n` +
      `${HEARD[heard]} after ${span(to - from)}, sent at ${seconds(from)}`;
    const area = box(from, to, y, heard ? 7 : 5, about);
    if (!area) continue;
    pen.fillStyle = colour(heard ? (heard === 1 ? 'late' : 'fault') : 'served');
    pen.fillRect(...area);
    if (heard < 2) continue;
    const end = x(to); // a cross where it failed
    stroke(
      [
        [end - 4, y - 4],
        [end + 4, y + 4],
      ],
      colour('fault'),
      2,
    );
    stroke(
      [
        [end - 4, y + 4],
        [end + 4, y - 4],
      ],
      colour('fault'),
      2,
    );
  }
}

function drawStory(pen, x) {
  for (const line of data.story) {
    const [at, who, what, weight] = line;
    const lane = data.lanes.findIndex(lane => lane.name === who);
    if (weight === 'detail' || !row.has(lane) || at / 1e6 < view.from || view.to < at / 1e6)
      continue;
    const [px, py] = [x(at / 1e6), laneY(lane)];
    pen.fillStyle = colour('ink');
    pen.beginPath();
    pen.arc(px, py, 3, 0, 7);
    pen.fill();
    hits.push({
      near: (hx, hy) => Math.hypot(hx - px, hy - py) < 6,
      text: `${who} ${what}\nat ${seconds(at / 1e6)}`,
      select: () => rowOf.get(line).click(),
    });
  }
}

const passesFilter = message =>
  (view.lane === null || view.lane === message.from || view.lane === message.to) &&
  message.kind.toLowerCase().includes($('kind').value.toLowerCase());

const wanted = message =>
  message.sent <= view.to && view.from <= (message.read ?? message.sent) && passesFilter(message);

function messagesShown() {
  if (!$('messages').checked) return '';
  const count = messages.filter(wanted).length;
  const left =
    data.messages.from_s > 0 || data.messages.to_s < END
      ? `; messages are included only from ${seconds(data.messages.from_s, 0)} to ${seconds(data.messages.to_s, 0)}`
      : '';
  return ` · ${count} messages` + (count > MESSAGES_DRAWN ? ', zoom in to see them' : '') + left;
}

function drawMessages(x, stroke) {
  const found = messages.filter(wanted);
  if (found.length > MESSAGES_DRAWN) return;
  for (const message of found) {
    const { sent, read, from, to, kind } = message;
    const [x0, y0, y1] = [x(sent), laneY(from), laneY(to)];
    const label = `${kind} ${message.fields}`.trim();
    const names = `${label}\n${route(message)}, sent at ${seconds(sent, 6)}`;
    const choose = () => select(messageChoice(message));
    if (read === null) {
      // it leaves and does not arrive
      const stub = y0 + (y1 - y0) * 0.35;
      stroke(
        [
          [x0, y0],
          [x0 + 5, stub],
        ],
        colour('fault'),
        1,
        [3, 2],
      );
      stroke(
        [
          [x0 + 2, stub - 3],
          [x0 + 8, stub + 3],
        ],
        colour('fault'),
        1.5,
      );
      stroke(
        [
          [x0 + 2, stub + 3],
          [x0 + 8, stub - 3],
        ],
        colour('fault'),
        1.5,
      );
      near([x0, y0], [x0 + 5, stub], names + '\nnot received', choose);
      continue;
    }
    const x1 = x(read),
      tip = Math.atan2(y1 - y0, x1 - x0);
    stroke(
      [
        [x0, y0],
        [x1, y1],
      ],
      colour('message'),
    );
    stroke(
      [-0.4, 0.4].flatMap(turn => [
        [x1, y1],
        [x1 - 7 * Math.cos(tip + turn), y1 - 7 * Math.sin(tip + turn)],
        [x1, y1],
      ]),
      colour('message'),
    );
    near([x0, y0], [x1, y1], `${names}, ${span(read - sent)} in transit`, choose);
  }
}

/** Lets the pointer find a line. */
function near([x0, y0], [x1, y1], text, select) {
  const long = Math.hypot(x1 - x0, y1 - y0) || 1;
  hits.push({
    text,
    select,
    near: (px, py) => {
      const along = Math.min(
        Math.max(((px - x0) * (x1 - x0) + (py - y0) * (y1 - y0)) / long ** 2, 0),
        1,
      );
      return Math.hypot(px - x0 - along * (x1 - x0), py - y0 - along * (y1 - y0)) < 4;
    },
  });
}

function drawPaths(x, stroke) {
  for (const { steps } of data.paths) {
    let before = null;
    for (const step of steps) {
      const [fromLane, lane, from, to, text] = step;
      if (!row.has(fromLane) || !row.has(lane)) continue;
      const [start, end] = [
        [x(from / 1e6), pathY(fromLane)],
        [x(to / 1e6), pathY(lane)],
      ];
      stroke(before ? [before, start, end] : [start, end], colour('path'), 2.5);
      const about = `critical path: ${span((to - from) / 1e6)}\n${text}`;
      near(start, end, about, () => rowOf.get(step).click());
      before = end;
    }
  }
}

function drawServices(pen, box, label) {
  services.forEach(([name, service], n) => {
    const y = bandY(n);
    pen.fillStyle = colour('faint');
    if (!service.noticed) pen.fillText('no outage', GUTTER + 5, y);
    for (const outage of service.outages) {
      const about =
        `${name} outage from ${seconds(outage.from_s)} to ${seconds(outage.to_s)}` +
        (outage.censored ? '; not recovered' : '');
      const area = box(outage.onset_s, outage.to_s, y, ROW, about);
      if (!area) continue;
      pen.fillStyle = hatch(pen, colour('fault'));
      pen.fillRect(...area);
      if (!outage.censored) continue;
      const text = 'not recovered by the end of the run';
      pen.fillStyle = colour('ground');
      pen.fillRect(area[0] + 2, y - 7, Math.min(pen.measureText(text).width + 6, area[2]), 14);
      label(area, text, colour('ink'));
    }
    const worst = service.outages.reduce(
      (one, other) => (!one || other.to_s - other.onset_s > one.to_s - one.onset_s ? other : one),
      null,
    );
    let from = worst?.onset_s;
    for (const phase of service.phases) {
      const about =
        `${data.labels[phase.name]}: ${span(phase.s)}\n` +
        phase.parts
          .slice(0, 5)
          .map(part => `${data.labels[part.name]} ${span(part.s)}`)
          .join('\n');
      const area = box(from, from + phase.s, y, ROW, about);
      from += phase.s;
      if (!area) continue;
      pen.fillStyle = phaseColour(phase.name);
      pen.fillRect(...area);
      label(
        area,
        `${data.labels[phase.name]} ${span(phase.s)}`,
        phaseNames.indexOf(phase.name) % 2 ? '#111' : '#fff',
      );
    }
  });
}

/** When two held the same thing at once. */
function drawSplits(pen, box, label) {
  splits.forEach(([resource], n) => {
    const held = data.spells.filter(spell => spell[4] === resource && strong(spell[3]));
    held.forEach(([lane, begun, ended, state], place) => {
      for (const [other, from, to] of held.slice(place + 1)) {
        const [first, last] = [Math.max(begun, from) / 1e6, Math.min(ended, to) / 1e6];
        if (last <= first) continue;
        const text = `${data.lanes[lane].name} and ${data.lanes[other].name} are both ${state}`;
        const about = `${text} for ${resource}\n${seconds(first)} to ${seconds(last)}`;
        const area = box(first, last, bandY(services.length + n), ROW, about);
        if (!area) continue;
        pen.fillStyle = colour('fault');
        pen.fillRect(...area);
        label(area, text, colour('on-dark'));
      }
    });
  });
}

function drawNames(pen) {
  pen.textAlign = 'right';
  const name = (text, y, ink, lane) => {
    pen.fillStyle = colour(ink);
    pen.font =
      (lane !== undefined && lane === view.lane ? 'bold ' : '') +
      '12px system-ui, Helvetica, Arial, sans-serif';
    pen.fillText(text, GUTTER - 9, y, GUTTER - 10);
  };
  if (faults.length) name(faults.length > 1 ? 'faults' : 'fault', AXIS + ROW / 2, 'fault');
  for (const id of order) name(data.lanes[id].name, laneY(id), 'ink', id);
  services.forEach(([service], n) => name(service, bandY(n), 'ink'));
  splits.forEach((_, n) => name('split brain', bandY(services.length + n), 'fault'));
}
