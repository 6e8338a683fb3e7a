// Formats the assessment's names, figures and tables.

const assessment = data.summary.assessment;
/** @type {Measure[]} */
const MEASURES = ['rto', 'rpo'];

/**
 * A text of the results in the page's language. They hold only English.
 * @param {string} text
 * @param {string} fallback For a text without a translation. The user's own text needs none.
 */
function translated(text, fallback = text) {
  if (state.language !== 'zh') return text;
  return Object.hasOwn(data.chinese, text) ? data.chinese[text] : fallback;
}

/** @param {string} design */
const isHypothetical = design =>
  assessment.designs.some(entry => entry.architecture === design && entry.hypothetical);

/** @param {string} design */
const called = design =>
  named('design.', design) + (isHypothetical(design) ? say('hypothetical') : '');

/** @param {string} design */
const designLink = design =>
  make('a', called(design), '', { href: `#d${designs.indexOf(design)}`, title: design });

/** @param {string} design */
const cellsOfDesign = design => assessment.cells.filter(cell => cell.architecture === design);

/** Dual active nodes are no hazard while fencing works. @param {SplitBrainRisk} risk */
const isHazard = risk => risk.mitigation !== 'none-needed';

/** The worst split brain of a cell, if it had any. @param {AssessedCell} cell */
const splitBrainOf = cell =>
  assessment.designs
    .find(design => design.architecture === cell.architecture)
    ?.split_brain.find(risk => risk.disaster === cell.disaster);

/** The grade of a cell's split brain, or 0 if it is harmless. @param {AssessedCell} cell */
function hazardGrade(cell) {
  const risk = splitBrainOf(cell);
  return risk && isHazard(risk) ? risk.grade : 0;
}

/**
 * Like `splits`, but without a harmless overlap.
 * @param {number} index The cell's position in the summary.
 * @param {string} service
 */
const hazardousSplits = (index, service) =>
  splits(cells[index], service).filter(
    ([, grade]) => grade > 1 || hazardGrade(assessment.cells[index]),
  );

/** Rounds to three digits, since prices and frequencies are estimates. @param {number} value */
const formatEstimate = value =>
  value.toLocaleString(state.language, { maximumSignificantDigits: 3 });

/** @param {number} amount */
const formatMoney = amount => `${formatEstimate(amount)}\u00a0${assessment.currency}`;

/** Never shows 100 %. @param {number} ppm @param {boolean} isUpperBound */
const formatAvailability = (ppm, isUpperBound) =>
  `${isUpperBound ? '≤\u00a0' : ''}${(Math.min(ppm, 999999) / 10000).toFixed(4)}\u00a0%`;
