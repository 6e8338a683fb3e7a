// A design's sites in a row, grouped by region, with one arrow per replication link below them.

const DIAGRAM = { column: 170, box: 136, header: 104, row: 34 };

/** @param {string} name */
const shortName = name => ([...name].length > 16 ? [...name].slice(0, 15).join('') + '…' : name);

/** @param {ReplicationLink[]} links Links of one kind between the same sites. */
const linkLabel = links =>
  groupBy(links, link => String(link.interval_s))
    .map(group => {
      const stores = unique(group.map(link => named('store.', link.store))).join(say('comma'));
      const [{ interval_s: interval }] = group;
      return interval ? say('copied-every', { stores, interval: span(interval) }) : stores;
    })
    .join(say('semicolon'));

/**
 * @param {ReplicationLink[]} links Links of one kind between the same sites.
 * @param {(site: string) => number} xOf
 * @param {number} y
 */
function linkArrow(links, xOf, y) {
  const [from, to] = [xOf(links[0].from), xOf(links[0].to)];
  return shape('g', { class: links[0].synchronous ? 'synchronous' : 'asynchronous' }, [
    shape('path', { d: `M${from},${y}H${to}` }),
    unique(links.map(link => xOf(link.to))).map(tip => {
      const base = tip + 10 * Math.sign(from + to - 2 * tip);
      return shape('polygon', { points: `${tip},${y} ${base},${y - 5} ${base},${y + 5}` });
    }),
    shape('text', { x: Math.min(from, to) + 8, y: y - 8 }, linkLabel(links)),
  ]);
}

/** @param {{ sites: Site[], links?: ReplicationLink[] }} layout */
function designDiagram({ sites, links }) {
  if (!links) return null;
  const { column, box, header, row } = DIAGRAM;
  const regions = groupBy(sites, site => site.region);
  const order = regions.flat().map(site => site.name);
  /** @param {string} site */
  const xOf = site => column * (order.indexOf(site) + 0.5);
  const arrows = groupBy(links, link =>
    JSON.stringify([link.synchronous, [link.from, link.to].sort()]),
  );
  const width = column * (order.length + 1);
  const height = header - 14 + row * arrows.length;
  const regionBoxes = regions.map(members => {
    const x = xOf(members[0].name) - column / 2 + 6;
    const size = { width: column * members.length - 12, height: 80 };
    return [
      shape('rect', { x, y: 1, rx: 8, class: 'region', ...size }),
      shape('text', { x: x + 11, y: 18 }, say('region', { name: shortName(members[0].region) })),
    ];
  });
  const siteBoxes = sites.map(({ name, hosts }) => [
    shape('path', { d: `M${xOf(name)},72V${arrows.length ? height : 72}`, class: 'rule' }),
    shape('rect', { x: xOf(name) - box / 2, y: 26, width: box, height: 46, rx: 5 }),
    shape('text', { x: xOf(name), y: 46, class: 'middle title' }, shortName(name)),
    shape('text', { x: xOf(name), y: 63, class: 'middle' }, say('hosts', { hosts })),
  ]);
  const attributes = {
    viewBox: `0 0 ${width} ${height}`,
    style: `--width: ${width}px`,
    class: 'diagram',
    role: 'img',
    'aria-label': say('map'),
  };
  const lines = arrows.map((group, index) => linkArrow(group, xOf, header + 8 + row * index));
  const legend = ['synchronous', 'asynchronous'].map(kind =>
    make('span', [make('i', '', kind), say('link.' + kind)]),
  );
  return [
    make('div', shape('svg', attributes, [regionBoxes, siteBoxes, lines]), 'wide'),
    links.length ? make('p', legend, 'key') : make('p', say('no-links'), 'faint'),
  ];
}
