// The two forms of a duration. They follow crates/engine/text/src/duration.rs, and a test compares them.

/** @param {number} count @param {string} unit */
const inUnit = (count, unit) => (count ? say('duration.' + unit, { count }) : '0');

/** A target or an interval, in the largest unit that divides it. @param {number} s */
function exact(s) {
  if (s >= 3 * 86400 && s % 86400 === 0) return inUnit(s / 86400, 'd');
  if (s % 3600 === 0) return inUnit(s / 3600, 'h');
  if (s % 60 === 0) return inUnit(s / 60, 'min');
  return s >= 1 ? inUnit(s, 's') : inUnit(Math.round(s * 1e9) / 1e6, 'ms');
}

/** A result, rounded to two or three significant digits. @param {number} s */
function span(s) {
  // Whole nanoseconds avoid the errors of binary fractions.
  const ms = Math.round(s * 1e9) / 1e6;
  if (s < 0.01) return inUnit(Math.ceil(Math.round(s * 1e9) / 1e5) / 10, 'ms');
  if (s < 1) return inUnit(Math.floor(ms), 'ms');
  if (s < 10) return inUnit(Math.round(ms / 100) / 10, 's');
  if (s < 120) return inUnit(Math.round(s), 's');
  if (s < 600) return inUnit(Math.round(s / 6) / 10, 'min');
  if (s < 7200) return inUnit(Math.round(s / 60), 'min');
  if (s < 2 * 86400) return inUnit(Math.round(s / 360) / 10, 'h');
  return inUnit(Math.round(s / 8640) / 10, 'd');
}
