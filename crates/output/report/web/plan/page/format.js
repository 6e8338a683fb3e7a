// Formats the plan's amounts, durations and targets.

const CLASSES = ['host', 'rack', 'site', 'region', 'partition', 'logical'];

/** @param {number} amount */
const money = amount => `${formatNumber(amount)}\u00a0${data.currency}`;

/** @param {number} value */
const bandwidth = value => `${formatNumber(value)}\u00a0Gbit/s`;

/** A sentence from ../wording.rs. @template Text @param {Translated<Text>} text */
const local = text => text[state.language];

/** @param {number | null} s */
const limitText = s => (s === null ? say('any') : exact(s));

/** @param {string} text @param {string} remark */
const remarked = (text, remark) => say('class-target', { limit: text, name: remark });

/** @param {string} label @param {string} text */
const labelled = (label, text) => label + say('colon') + text;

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
