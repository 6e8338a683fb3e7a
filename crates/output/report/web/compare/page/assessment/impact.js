// What the headline RTO counts, and what it leaves out.

const isStrict = assessment.targets.full_recovery;
const levelText = () => say(isStrict ? 'level-strict' : 'level-service');
const tailName = `p${assessment.targets.confidence.share_percent}`;

/** @param {ServiceFigures} service */
function impactTexts(service) {
  const { impact } = service;
  const { degradation, waiting_for: waits } = impact;
  const of = service.headline?.rto.runs ?? 0;
  const lines = [];
  if (degradation) {
    const values = {
      percent: Number((degradation.share_ppm / 10000).toPrecision(2)),
      delay: span(degradation.added_delay_s),
      time: (degradation.censored ? '≥\u00a0' : '') + span(degradation.duration_s),
    };
    // The duration excludes outages, so a request that spans one can be delayed for longer.
    const spansOutage = !degradation.censored && degradation.duration_s < degradation.added_delay_s;
    const key = spansOutage ? 'impact-degraded-beyond' : 'impact-degraded';
    lines.push(say(key, { ...values, runs: impact.degraded_runs, of }));
  }
  if (impact.partial_outage_runs)
    lines.push(say('impact-partial', { runs: impact.partial_outage_runs, of }));
  if (impact.further_interruption_runs && service.service_rto) {
    const [rto, time] = [formatFigure(service.service_rto), span(impact.further_interruptions_s)];
    lines.push(say('impact-further', { rto, time, runs: impact.further_interruption_runs, of }));
  }
  const what = unique(waits.map(wait => translated(wait, say('failed-parts'))));
  if (what.length) lines.push(say('impact-waiting', { what: what.join(say('semicolon')) }));
  return lines;
}

/** @param {AssessedCell} cell */
const impactList = cell =>
  Object.entries(cell.services).flatMap(([name, service]) =>
    impactTexts(service).map(text =>
      make('li', [make('b', named('service.', name)), say('colon'), text]),
    ),
  );

/** @param {AssessedCell} cell */
function unknownReason({ headline, class: failureClass }) {
  const all = headline && failureClass ? [headline.rto, headline.rpo] : [];
  return all.find(entry => entry.tail.kind === 'unknown')?.unknown_because ?? null;
}

/** Unknown results, untested services and a long time without protection. @param {Design} design */
function designWarnings(design) {
  const lines = [];
  const unknown = cellsOfDesign(design.architecture).filter(unknownReason);
  if (unknown.length) {
    const names = unknown.map(cell => named('disaster.', cell.disaster)).join(say('comma'));
    const reason = translated(String(unknownReason(unknown[0])));
    lines.push(say('unknown-under', { names, reason }));
  }
  if (design.untested_services.length && areSet(currentTargets))
    lines.push(untestedText(design.untested_services));

  const percent = design.link_nearly_full_percent;
  if (percent !== null) lines.push(say('link-nearly-full', { percent }));
  if (design.protected_again && (design.is_slow_to_protect || percent !== null))
    lines.push(say('protected-again', { time: formatFigure(design.protected_again) }));
  return lines.length ? [called(design.architecture) + say('colon') + lines.join(' ')] : [];
}

/** @param {string[]} names */
const untestedText = names =>
  say('untested', { names: names.map(name => named('service.', name)).join(say('comma')) });
