// The inputs for the RTO target, the RPO target and the cost of downtime.

/** The targets in effect. They start as those of the command line. */
const currentTargets = { ...assessment.targets };

/** Seconds per unit, largest first. @type {Record<string, number>} */
const TIME_UNITS = { d: 86400, h: 3600, m: 60, s: 1, ms: 0.001 };
/** @type {Record<string, string>} */
const UNIT_ALIASES = { days: 'd', day: 'd', min: 'm', 天: 'd', 小时: 'h', 分钟: 'm', 秒: 's' };

/** Reads `30m` or `1h 30min` as seconds, or gives NaN. @param {string} text */
function parseDuration(text) {
  if (text === '0') return 0;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)([^\d.]+)/g)];
  if (parts.map(([part]) => part).join('') !== text) return NaN;
  const seconds = parts.reduce(
    (sum, [, count, unit]) => sum + Number(count) * TIME_UNITS[UNIT_ALIASES[unit] ?? unit],
    0,
  );
  return Math.round(seconds * 1000) / 1000;
}

/** Reads `50000` or `50,000`, or gives NaN. @param {string} text */
const parseAmount = text =>
  /^(\d+|\d{1,3}(,\d{3})+)(\.\d+)?$/.test(text) ? Number(text.replaceAll(',', '')) : NaN;

/** Writes a duration exactly, as the command line takes it. @param {number} seconds */
function durationArgument(seconds) {
  const unit = Object.keys(TIME_UNITS).find(name => seconds && seconds % TIME_UNITS[name] === 0);
  return unit ? `${seconds / TIME_UNITS[unit]}${unit}` : `${seconds}s`;
}

/** Whether these are the targets of the command line. @param {Targets} targets */
const areOriginal = targets =>
  targets.downtime_cost === assessment.targets.downtime_cost &&
  MEASURES.every(key => targetsArgument(targets, key) === targetsArgument(assessment.targets, key));

/** For example `30m, site=4h`. @param {Targets} targets @param {Measure} measure */
function targetsArgument(targets, measure) {
  const bare = targets[`${measure}_s`];
  const own = classTargets(targets, measure).map(([name, s]) => `${name}=${durationArgument(s)}`);
  return [...(bare === null ? [] : [durationArgument(bare)]), ...own].join(', ');
}

/** @param {Targets} targets @param {Measure} measure @returns {[string, number][]} */
function classTargets(targets, measure) {
  const own = targets[`${measure}_by_class`];
  return FAILURE_CLASSES.filter(name => name in own).map(name => [name, Number(own[name])]);
}

/** Reads `30m,site=4h`, or gives null. @param {Measure} measure @param {string} text */
function parseTargets(measure, text) {
  /** @type {Record<string, number>} */
  const found = {};
  for (const part of text.split(',').filter(Boolean)) {
    const [, name = 'bare', duration] = /^(?:([a-z]+)=)?(.+)$/.exec(part) ?? [];
    if (name in found || (part.includes('=') && !FAILURE_CLASSES.includes(name))) return null;
    found[name] = parseDuration(duration);
  }
  if (!Object.values(found).every(Number.isFinite)) return null;

  const { bare = null, ...byClass } = found;
  return { [`${measure}_s`]: bare, [`${measure}_by_class`]: byClass };
}

/** @param {string} text */
function parseCost(text) {
  const cost = text ? parseAmount(text) : null;
  return Number.isFinite(cost ?? 0) ? { downtime_cost: cost } : null;
}

/** @param {Measure | null} measure Null for the cost of downtime. @param {string} example */
function targetInput(measure, example) {
  const key = measure ? `${measure}_s` : 'downtime_cost';
  const initial = measure ? targetsArgument(currentTargets, measure) : currentTargets.downtime_cost;
  const input = make('input', '', '', {
    name: key,
    placeholder: say('for-example', { example }),
    autocomplete: 'off',
    value: initial ?? '',
  });
  const error = make('small', '', 'bad', { role: 'alert' });
  input.oninput = () => {
    const text = input.value.normalize('NFKC').toLowerCase().replace(/\s/g, '');
    const value = measure ? parseTargets(measure, text) : parseCost(text);
    const isValid = value !== null;
    input.setAttribute('aria-invalid', String(!isValid));
    error.textContent = isValid ? '' : say('invalid-input', { example });
    if (!isValid) return;
    Object.assign(currentTargets, value);
    renderVerdicts();
  };
  return make('label', [say('target.' + key, { currency: assessment.currency }), input, error]);
}

function renderTargets() {
  $('targets').hidden = !assessment.classes.length;
  fill('targets', [
    targetInput('rto', '30m, site=4h'),
    targetInput('rpo', '5m'),
    targetInput(null, '50000'),
  ]);
}

/** Draws everything that depends on the targets. The inputs stay, and keep their focus. */
function renderVerdicts() {
  const recommendation = recommend(currentTargets);
  renderConclusion(recommendation);
  renderOverview(recommendation);
  renderMatrix(recommendation);
  renderReasons(recommendation);
}
