// Shows how much of an RTO or RPO is simulated, computed or assumed.

/** @type {Record<Basis, string>} */
const BASIS_STYLES = { simulated: 'phase0', computed: 'phase2', assumed: 'phase1 hatched' };
const BASES = /** @type {Basis[]} */ (Object.keys(BASIS_STYLES));

/** @param {Basis} basis */
const basisName = basis => say(basis === 'assumed' ? 'basis.assumed' : basis);

/** @param {Basis} basis @param {string} text */
const basisKey = (basis, text) =>
  make('span', [make('i', '', BASIS_STYLES[basis], { title: basisName(basis) }), text]);

const basisLegend = () => make('p', BASES.map(basis => basisKey(basis, basisName(basis))), 'key');

/** A phase that has no text keeps its own name. @param {Phase} phase */
function phaseText({ name, s, basis }) {
  const isComputed = basis !== 'simulated' && texts['computed.' + name];
  return `${isComputed ? named('computed.', name) : named('phase.', name)} ${span(s)}`;
}

/** @param {Phase[]} phases */
const totalTime = phases => phases.reduce((sum, phase) => sum + phase.s, 0);

/** Never rounds a part to nothing or to the whole. @param {number} share */
function shareText(share) {
  const percent = Math.round(100 * share);
  return `${percent === 0 && share ? '<1' : percent === 100 && share < 1 ? 99 : percent}%`;
}

/** A bar and a list of the phases. @param {Measured} measured */
function phaseBreakdown({ phases }) {
  const total = totalTime(phases);
  if (!total) return null;
  const parts = phases.map(phase => ({
    className: BASIS_STYLES[phase.basis],
    size: (1000 * phase.s) / total,
    title: remarked(phaseText(phase), basisName(phase.basis)),
  }));
  const keys = phases.map(phase => basisKey(phase.basis, phaseText(phase)));
  return [stackedBar(parts), make('small', keys, 'steps')];
}
