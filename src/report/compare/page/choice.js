// Choice: what a mean year of each design costs its owner and its users, and which are advised.

const { decision, years } = data.summary;
const called = design => named('design.', design);
const number = n => n.toLocaleString(state.language);
const money = n => `${number(n)} ${decision.currency}`;
const orMore = (s, atLeast) =>
  s ? `${atLeast ? '≥\u00a0' : ''}${span(s)}` : say(atLeast ? 'not-known' : 'none');
const toDesign = name => make('a', called(name), '', { href: `#d${designs.indexOf(name)}` });
/** What users miss in a year: time without service, and time whose writes are gone. */
const missed = choice => choice.away_s + choice.lost_s;

const otherwise = ({ disaster, rarer, factor_tenths, architecture }) =>
  say(rarer ? 'unless-rarer' : 'unless-oftener', {
    disaster: named('disaster.', disaster),
    factor: number(factor_tenths / 10),
    design: called(architecture),
  });
function ahead({ over, by_s, give_or_take_s: doubt, may_be_chance }) {
  if (by_s < 1) return make('p', say('level-with', { design: called(over) }), 'doubt');
  const by = doubt === null ? span(by_s) : `${span(by_s)} ±\u00a0${span(doubt)}`;
  const words = { design: called(over), by };
  return make('p', say(may_be_chance ? 'ahead-by-chance' : 'ahead', words), may_be_chance ? 'doubt' : '');
}
const unweighed = ({ service, disaster }) =>
  say('unweighed', { service: named('service.', service), disaster: named('disaster.', disaster) });
/** A sentence about some disasters or services, if there are any. */
function listed(key, kind, all, ink) {
  const names = all.map(name => named(kind, name)).join(' · ');
  return names ? make('p', say(key, { names }), ink) : null;
}

/** One card for each design that is advised, with every reason for it. */
function advice() {
  const card = name => {
    const reasons = decision.advice.filter(one => one.architecture === name);
    const [{ mostly, look, stays_away, loses, spared, unrated, unless, lead }] = reasons;
    const own = decision.choices.find(one => one.architecture === name);
    const { cost, away_s, away_at_least, lost_at_least } = own;
    const away = orMore(away_s, away_at_least);
    return make('div', [
      reasons.map(one => make('small', say('why.' + one.why))),
      make('h3', toDesign(name)),
      make('p', say('costs-a-year', { cost: money(cost), away })),
      away_at_least || lost_at_least ? make('p', say('advised-on-a-bound'), 'bad') : null,
      lead ? ahead(lead) : null,
      mostly ? make('p', say('mostly', { disaster: named('disaster.', mostly) }), 'faint') : null,
      unless ? make('p', otherwise(unless), 'faint') : null,
      stays_away.map(one => make('p', unweighed(one), 'bad')),
      listed('unweighed-losses', 'service.', loses, 'bad'),
      listed('spared', 'disaster.', spared, 'doubt'),
      listed('unrated', 'disaster.', unrated, 'bad'),
      command(look),
    ]);
  };
  const names = unique(decision.advice.map(one => one.architecture));
  const cheapest = decision.advice.some(one => one.why === 'cheapest');
  const example = `--set 'objectives=["hdfs-write.rto_p95 < 10m"]'`;
  const unsound = ({ architecture, split_brain_mostly: { disaster, resource, unrated } }) => {
    const words = { design: called(architecture), resource, disaster: named('disaster.', disaster) };
    const also = listed('split-unrated', 'disaster.', unrated, 'bad');
    return [make('p', say('never-advised', words), 'bad'), also];
  };
  const narrow = ({ architecture, line_carries_percent: percent }) =>
    make('p', say('line-too-narrow', { design: called(architecture), percent }), 'bad');
  return [
    make('div', names.map(card), 'cards'),
    data.summary.runs === 1 ? make('p', say('one-run'), 'doubt') : null,
    listed('unshared', 'service.', decision.unshared, 'doubt'),
    listed('unstruck', 'design.', decision.unstruck, 'doubt'),
    ...decision.choices.filter(one => one.line_carries_percent !== null).map(narrow),
    ...decision.choices.filter(one => one.split_brain_mostly).flatMap(unsound),
    names.length
      ? make('p', say('split-unseen', { share: percent(decision.split_brain_unseen_at_most) }), 'doubt')
      : null,
    decision.no_objectives
      ? make('p', [say('no-objectives'), ' ', make('code', example)], 'faint')
      : cheapest || data.summary.runs === 1
        ? null
        : make('p', say('none-keeps-all'), 'bad'),
  ];
}

/** So many round steps from nothing to the dearest. */
function roundSteps(most, count) {
  const size = 10 ** Math.floor(Math.log10(most / count));
  const step = size * [1, 2, 5, 10].find(by => most <= size * by * count);
  return Array.from({ length: Math.floor(most / step) + 1 }, (_, n) => n * step);
}

/** Where names stand beside their points: none on another, on a point or line, or cut off. */
function placeNames(points, lines, [from, width, height]) {
  const pen = document.createElement('canvas').getContext('2d');
  pen.font = `12px ${getComputedStyle(document.body).fontFamily}`;
  const taken = [...lines, ...points.map(({ x, y }) => [x - 6, y - 6, x + 6, y + 6])];
  const free = ([left, top, right, bottom]) =>
    from <= left &&
    right <= width &&
    0 <= top &&
    bottom <= height &&
    taken.every(one => right < one[0] || one[2] < left || bottom < one[1] || one[3] < top);
  const far = [0, 14, -14, 28, -28, 42, -42, 56, -56, 70, -70];
  return points.map(({ x, y, name }) => {
    const long = pen.measureText(name).width + 2;
    const boxes = far.flatMap(down =>
      [x + 9, x - 9 - long, x - long / 2].map(left => [
        left,
        y + down - 7,
        left + long,
        y + down + 7,
      ]),
    );
    const box = boxes.find(free);
    if (box) taken.push(box);
    return box;
  });
}

/** Cost against what users miss; down and to the left is better. */
function plot(kind, width, height) {
  const [left, top, right] = [56, 26, 12];
  const { place, marks } = scale(decision.choices.map(missed), height);
  const most = Math.max(...decision.choices.map(one => one.cost), 1) * 1.05;
  const x = cost => left + ((width - left - right) * cost) / most;
  const y = s => top + height - place(s);
  const points = decision.choices.map(choice => ({
    ...choice,
    x: x(choice.cost),
    y: y(missed(choice)),
    name: called(choice.architecture),
    more: choice.away_at_least || choice.lost_at_least,
  }));
  const short = new Intl.NumberFormat(state.language, { notation: 'compact' });
  const front = points
    .filter(one => !one.beaten)
    .sort((one, other) => one.x - other.x || other.y - one.y)
    .filter((one, at, all) => all.slice(0, at).every(other => other.y < one.y));
  const stairs = front.map((one, at) => (at ? `H${one.x}V${one.y}` : `M${one.x},${one.y}`));
  const lines = front.slice(1).flatMap((one, at) => [
    [front[at].x, front[at].y, one.x, front[at].y],
    [one.x, front[at].y, one.x, one.y],
  ]);
  const boxes = placeNames(points, lines, [left, width, top + height]);
  const point = (one, at) => {
    const box = boxes[at];
    const middle = box && (box[1] + box[3]) / 2;
    const near = box && Math.min(Math.max(one.x, box[0]), box[2]);
    const apart = box && 14 < Math.abs(middle - one.y);
    const told = `${one.name}: ${money(one.cost)}, ${orMore(missed(one), one.more)}`;
    const split = one.split_brain_mostly && 'split';
    const kinds = [split || (one.beaten && 'beaten'), one.more && 'more'].filter(Boolean);
    return shape('g', { class: kinds.join(' ') }, [
      apart ? shape('path', { d: `M${one.x},${one.y}L${near},${middle}`, class: 'leader' }) : null,
      shape('circle', { cx: one.x, cy: one.y, r: 4.5 }, shape('title', {}, told)),
      box ? shape('text', { x: box[0] + 1, y: middle + 4, class: 'name' }, one.name) : null,
    ]);
  };
  const bottom = top + height;
  return shape(
    'svg',
    {
      viewBox: `0 0 ${width} ${bottom + 38}`,
      class: `choices ${kind}`,
      role: 'img',
      'aria-label': say('plot-note'),
    },
    [
      shape('text', { x: 0, y: 11 }, say('missed-a-year')),
      marks.map(s => [
        shape('path', { d: `M${left},${y(s)}H${width}`, class: 'rule' }),
        shape('text', { x: left - 6, y: y(s) + 4, class: 'end' }, span(s)),
      ]),
      shape('path', { d: `M${left},${top}V${bottom}H${width}`, class: 'rule' }),
      roundSteps(most, 5).map(cost =>
        shape('text', { x: x(cost), y: bottom + 15, class: 'middle' }, short.format(cost)),
      ),
      shape(
        'text',
        { x: width, y: bottom + 32, class: 'end' },
        say('cost-a-year', { currency: decision.currency }),
      ),
      shape('path', { d: stairs.join(''), class: 'front' }),
      points.map(point),
    ],
  );
}

/** Rows of a header and cells with the names of their columns, which a phone shows beside them. */
function labelled(heads, rows, kind) {
  const row = ([first, ...cells]) =>
    make('tr', [
      make('th', first),
      cells.map((cell, at) => make('td', cell, '', { 'data-label': heads[at + 1] })),
    ]);
  const head = make(
    'tr',
    heads.map(text => make('th', text)),
  );
  const table = make('table', [make('thead', head), make('tbody', rows.map(row))], kind);
  return make('div', table, 'wide');
}

function bills() {
  const often = ({ split_brain_mostly, split_brains_in_a_million_years: times }) => {
    if (!split_brain_mostly) return say('not-seen');
    if (!times) return make('span', say('seen'), 'bad');
    const each = Math.floor(1e6 / times);
    const told = each < 2 ? say('every-year') : say('once-in', { years: number(each) });
    return make('span', told, 'bad');
  };
  const row = one => [
    [toDesign(one.architecture), one.beaten ? make('small', say('beaten')) : null],
    orMore(one.away_s, one.away_at_least),
    one.audited ? orMore(one.lost_s, one.lost_at_least) : say('no-audit'),
    often(one),
    `${one.data_centres}${one.witnesses ? ` + ${one.witnesses}` : ''}`,
    one.copies,
    number(one.servers),
    one.people,
    money(one.cost),
    number(one.tonnes_co2),
  ];
  const heads = ['design', 'away', 'writes-lost', 'harmful-split', 'places', 'copies', 'servers'];
  const all = [...heads.map(key => say(key)), say('people'), say('cost'), say('co2')];
  return labelled(all, decision.choices.map(row), 'costs bills');
}

function availability() {
  const known = unique(years.map(one => one.service));
  const cell = (design, service) => {
    const year = years.find(one => one.architecture === design && one.service === service);
    if (!year) return make('span', say('not-applicable'), 'lacking');
    const up = `${year.at_least ? '≤\u00a0' : ''}${(year.available_ppm / 1e4).toFixed(4)} %`;
    const away = `${year.at_least ? '≥\u00a0' : ''}${(year.away_s / 60).toFixed(1)}`;
    return [
      make('b', up),
      make('small', say('minutes-away', { minutes: away })),
      year.mostly ? make('small', named('disaster.', year.mostly)) : null,
    ];
  };
  const row = design => [called(design), ...known.map(service => cell(design, service))];
  const heads = [say('design'), ...known.map(service => named('service.', service))];
  return labelled(heads, designs.map(row), 'costs years');
}

function levels() {
  const level = (design, disaster) => {
    const cell = cellOf(design, disaster);
    const ran = cell && Object.keys(cell.services).length;
    if (!ran) return make('span', say('not-applicable'), 'lacking');
    return cell.level === null ? make('span', say('none'), 'bad') : make('b', cell.level);
  };
  const row = disaster => [
    named('disaster.', disaster),
    ...designs.map(design => level(design, disaster)),
  ];
  const reached = disaster =>
    cells.filter(cell => cell.disaster === disaster && Object.keys(cell.services).length);
  const highest = disasters.filter(disaster => reached(disaster).every(cell => cell.level === 6));
  const folded = highest.length > 2 && highest.length < disasters.length ? highest : [];
  const rows = disasters.filter(disaster => !folded.includes(disaster)).map(row);
  const lowest = design => {
    const own = disasters.filter(disaster => reached(disaster).includes(cellOf(design, disaster)));
    const of = disaster => cellOf(design, disaster).level ?? 0;
    return level(design, own.sort((one, other) => of(one) - of(other))[0]);
  };
  rows.push([make('b', say('levels-lowest')), ...designs.map(lowest)]);
  return make('div', [
    labelled([say('disaster'), ...designs.map(called)], rows, 'costs levels'),
    folded.length ? make('p', say('levels-others', { count: folded.length })) : null,
  ]);
}

function choice() {
  $('choice').hidden = !decision;
  if (!decision) return;
  $('choice').replaceChildren(
    make('h2', say('choice')),
    make('p', say('choice-basis'), 'faint'),
    ...advice().filter(Boolean),
    plot('broad', 860, 300),
    plot('narrow', 360, 300),
    make('p', say('plot-note'), 'faint'),
    make('h3', say('bills')),
    bills(),
    make('p', say('prices'), 'faint'),
    make('h3', say('availability')),
    availability(),
    make('p', say('availability-note'), 'faint'),
    make('h3', say('levels')),
    levels(),
    make('p', say('levels-note'), 'faint'),
  );
}
