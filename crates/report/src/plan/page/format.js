// Formats the plan's amounts, durations and targets.

const CLASSES = ['host', 'rack', 'site', 'region', 'partition', 'logical'];
/** A list of more names than this is cut short where space is scarce. */
const NAMES_MAX = 4;

/** @param {number} amount */
const money = amount => `${formatNumber(amount)}\u00a0${data.currency}`;

/** @param {number} value */
const bandwidth = value => `${formatNumber(value)}\u00a0Gbit/s`;

/** Like `span`, with milliseconds below a second. @param {number} s */
function duration(s) {
  if (s >= 1) return span(s);
  const ms = s < 0.01 ? Math.ceil(Math.round(s * 1e9) / 1e5) / 10 : Math.round(s * 1000);
  return s ? say('ms', { ms }) : '0';
}

/** A target or an interval: exact if it is a whole number of a usual unit. @param {number} s */
function exact(s) {
  if (s >= 3 * 86400 && s % 86400 === 0) return say('d', { d: s / 86400 });
  if (s && s % 3600 === 0) return say('h', { h: s / 3600 });
  if (s && s % 60 === 0) return say('min', { m: s / 60 });
  return s && s % 1 === 0 ? say('s', { s }) : duration(s);
}

/** @param {number | null} s */
const limitText = s => (s === null ? say('any') : exact(s));

/** @param {Figure} figure */
const figureText = figure =>
  figure.kind === 'value' && figure.s ? duration(figure.s) : formatFigure(figure);

/** @param {string} text @param {string} remark */
const remarked = (text, remark) => say('class-target', { limit: text, name: remark });

/** @param {string} label @param {string} text */
const labelled = (label, text) => label + say('colon') + text;

/** For example `site, region` or `all but logical error`. @param {string[]} classes */
function classesText(classes) {
  const others = CLASSES.filter(name => !classes.includes(name));
  if (others.length > 1) return formatClasses(classes);
  return others.length ? say('all-but', { name: formatClasses(others) }) : say('all-classes');
}

/** @param {string[]} names @param {number} most */
function namesText(names, most) {
  const count = names.length - most;
  if (count < 2) return names.join(say('comma'));
  return say('names-and-more', { names: names.slice(0, most).join(say('comma')), count });
}

/** Joins limits of one application that differ only in their class. @param {Limit[]} limits */
const ownLimitsText = limits =>
  groupBy(limits, limit => `${limit.measure} ${limit.limit_s}`)
    .map(group => {
      const text = `${say('measure.' + group[0].measure)} ${limitText(group[0].limit_s)}`;
      const classes = unique(group.flatMap(limit => limit.class ?? []));
      return classes.length ? remarked(text, classesText(classes)) : text;
    })
    .join(say('semicolon'));

/** One text per application: `orders: RPO 0 (site, region)`. @param {Limit[]} limits */
const limitTexts = limits =>
  groupBy(limits, limit => limit.application).map(own =>
    labelled(own[0].application, ownLimitsText(own)),
  );

/** @param {TargetVerdict} verdict */
function verdictLabel(verdict) {
  const className = verdict === 'met' ? 'good' : verdict === 'missed' ? 'bad' : 'doubt';
  return make('span', say('verdict.' + verdict), className);
}

/** @param {Content[]} items */
const bullets = items =>
  items.length ? make('ul', items.map(item => make('li', item))) : null;

/** @param {string} text */
const footnote = text => make('p', text, 'faint');
