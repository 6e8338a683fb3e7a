// The parts of a diagram of sites: a row of boxes, with arrows below them. Units are pixels.

const DIAGRAM = { column: 170, box: 136, header: 104, row: 34 };

/** An SVG element. @param {string} tag @param {Attributes} attributes @param {Content} content */
function shape(tag, attributes, content = []) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, `${value}`);
  element.append(...make('div', content).childNodes);
  return element;
}

/**
 * @param {number} firstX The centre of its first site.
 * @param {number} siteCount
 * @param {string} title
 */
function regionBox(firstX, siteCount, title) {
  const x = firstX - DIAGRAM.column / 2 + 6;
  const size = { width: DIAGRAM.column * siteCount - 12, height: 80 };
  return [
    shape('rect', { x, y: 1, rx: 8, class: 'region', ...size }),
    shape('text', { x: x + 11, y: 18 }, title),
  ];
}

/**
 * A site centred on `x`, with a line down to `bottom`.
 * @param {{ x: number, bottom: number, name: Content, note: string }} site
 */
const siteBox = ({ x, bottom, name, note }) => [
  shape('path', { d: `M${x},72V${bottom}`, class: 'rule' }),
  shape('rect', { x: x - DIAGRAM.box / 2, y: 26, width: DIAGRAM.box, height: 46, rx: 5 }),
  shape('text', { x, y: 46, class: 'middle title' }, name),
  shape('text', { x, y: 63, class: 'middle' }, note),
];

/**
 * A horizontal line, with an arrowhead at each end that is in `tips`.
 * @param {{ kind: string, from: number, to: number, tips: number[], y: number }} line
 * @param {string} label
 */
const arrow = ({ kind, from, to, tips, y }, label) =>
  shape('g', { class: kind }, [
    shape('path', { d: `M${from},${y}H${to}` }),
    tips.map(tip => {
      const base = tip + 10 * Math.sign(from + to - 2 * tip);
      return shape('polygon', { points: `${tip},${y} ${base},${y - 5} ${base},${y + 5}` });
    }),
    shape('text', { x: Math.min(from, to) + 8, y: y - 8 }, label),
  ]);

/** @param {{ width: number, height: number, label: string }} frame @param {Content} content */
function diagramFrame({ width, height, label }, content) {
  const attributes = {
    viewBox: `0 0 ${width} ${height}`,
    style: `--width: ${width}px`,
    class: 'diagram',
    role: 'img',
    'aria-label': label,
  };
  return make('div', shape('svg', attributes, content), 'wide');
}
