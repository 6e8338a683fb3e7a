// A design's sites in a row, grouped by region, with one arrow per replication link below them.

/** @param {string} name */
const shortName = name => ([...name].length > 16 ? [...name].slice(0, 15).join('') + '…' : name);

/** @param {ReplicationLink[]} links Links of one kind between the same sites. */
const linkLabel = links =>
  groupBy(links, link => String(link.interval_s))
    .map(group => {
      const stores = unique(group.map(link => named('store.', link.store))).join(say('comma'));
      const [{ interval_s: interval }] = group;
      return interval ? say('copied-every', { stores, interval: exact(interval) }) : stores;
    })
    .join(say('semicolon'));

/**
 * @param {ReplicationLink[]} links Links of one kind between the same sites.
 * @param {(site: string) => number} xOf
 * @param {number} y
 */
function linkArrow(links, xOf, y) {
  const [from, to] = [xOf(links[0].from), xOf(links[0].to)];
  const kind = links[0].synchronous ? 'synchronous' : 'asynchronous';
  const tips = unique(links.map(link => xOf(link.to)));
  return arrow({ kind, from, to, tips, y }, linkLabel(links));
}

/** @param {{ sites: Site[], links?: ReplicationLink[] }} layout */
function designDiagram({ sites, links }) {
  if (!links) return null;
  const { column, header, row } = DIAGRAM;
  const regions = groupBy(sites, site => site.region);
  const order = regions.flat().map(site => site.name);
  /** @param {string} site */
  const xOf = site => column * (order.indexOf(site) + 0.5);
  const arrows = groupBy(links, link =>
    JSON.stringify([link.synchronous, [link.from, link.to].sort()]),
  );
  const width = column * (order.length + 1);
  const height = header - 14 + row * arrows.length;
  const regionBoxes = regions.map(([{ name, region }, ...others]) =>
    regionBox(xOf(name), 1 + others.length, say('region', { name: shortName(region) })),
  );
  const bottom = arrows.length ? height : 72;
  const siteBoxes = sites.map(({ name, hosts }) =>
    siteBox({ x: xOf(name), bottom, name: shortName(name), note: say('hosts', { hosts }) }),
  );
  const lines = arrows.map((group, index) => linkArrow(group, xOf, header + 8 + row * index));
  const legend = ['synchronous', 'asynchronous'].map(kind =>
    make('span', [make('i', '', kind), say('link.' + kind)]),
  );
  return [
    diagramFrame({ width, height, label: say('map') }, [regionBoxes, siteBoxes, lines]),
    links.length ? make('p', legend, 'key') : make('p', say('no-links'), 'faint'),
  ];
}
