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

const targetsWereEdited = () =>
  JSON.stringify(currentTargets) !== JSON.stringify(assessment.targets);

/** @param {keyof Targets} key @param {string} example */
function targetInput(key, example) {
  const isAmount = key === 'downtime_cost';
  const initial = currentTargets[key];
  const input = make('input', '', '', {
    name: key,
    placeholder: say('for-example', { example }),
    autocomplete: 'off',
    value: initial === null ? '' : isAmount ? initial : durationArgument(initial),
  });
  const error = make('small', '', 'bad', { role: 'alert' });
  input.oninput = () => {
    const text = input.value.normalize('NFKC').toLowerCase().replace(/\s/g, '');
    const value = text ? (isAmount ? parseAmount : parseDuration)(text) : null;
    const isValid = value === null || Number.isFinite(value);
    input.setAttribute('aria-invalid', String(!isValid));
    error.textContent = isValid ? '' : say('invalid-input', { example });
    if (!isValid) return;
    currentTargets[key] = value;
    renderVerdicts();
  };
  return make('label', [say('target.' + key, { currency: assessment.currency }), input, error]);
}

function renderTargets() {
  $('targets').hidden = !assessment.classes.length;
  fill('targets', [
    targetInput('rto_s', '30m'),
    targetInput('rpo_s', '5m'),
    targetInput('downtime_cost', '50000'),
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
