// The phrases for the parts of a plan. They say the same as ../wording.rs.

/** @param {Link} link */
function linkText({ gbit_s: rate, existing_gbit_s: existing }) {
  const link = rate === null ? say('metro-fibres') : say('link-of', { rate: bandwidth(rate) });
  if (existing === null) return link;
  if (existing === rate) return say('link-existing', { link });
  return say('link-upgraded', { link, rate: bandwidth(existing) });
}

/** @param {Site} site */
const rolesText = site => site.roles.map(role => named('role.', role)).join(say('comma'));

/** @param {boolean} isAutomatic */
const failoverText = isAutomatic => say(isAutomatic ? 'automatic-failover' : 'manual-failover');

/** What all applications share. @param {Plan} plan */
function sharedParts({ sites, witness_km, failover, timeouts }) {
  const parts = sites.map(site => {
    const km = formatNumber(site.km);
    const link = site.link && say('site-link', { km, link: linkText(site.link) });
    return labelled(link ? remarked(site.name, link) : site.name, rolesText(site));
  });
  if (witness_km !== null) parts.push(say('rented-witness'));
  if (failover) {
    const mode = failoverText(failover.is_automatic);
    parts.push(say(failover.has_leases ? 'with-leases' : 'without-leases', { mode }));
  }
  return [...parts, say('timeouts.' + timeouts)];
}

/** @param {Standby} standby */
function standbyText({ site, is_active, capacity_percent, is_scaled_up, copy_interval_s }) {
  const size = is_active ? 'size-each' : is_scaled_up ? 'size-until-failover' : 'size';
  return [
    say(is_active ? 'active-with' : 'standby-at', { site }),
    capacity_percent === 100 ? '' : say(size, { percent: capacity_percent }),
    copy_interval_s === null
      ? say('replicated-continuously')
      : say('files-copied', { interval: exact(copy_interval_s) }),
  ].join('');
}

/** What to build for one application. @param {Application} application */
function buildParts(application) {
  const { protection, partner_site, standby, backups, cold_site } = application;
  const parts = protection === 'none' ? [say('protection.none')] : [];
  if (partner_site !== null) parts.push(say('synchronous-to', { site: partner_site }));
  if (standby) parts.push(standbyText(standby));
  for (const { site, interval_s, retention_s, is_immutable } of backups) {
    const kind = say(is_immutable ? 'immutable-backups' : 'protection.backups');
    const [interval, retention] = [interval_s, retention_s].map(exact);
    parts.push(say('backups-at', { kind, site, interval, retention }));
  }
  if (cold_site !== null) parts.push(say('reserved-at', { site: cold_site }));
  const snapshots = application.snapshot_interval_s;
  if (snapshots !== null) parts.push(say('snapshots', { interval: exact(snapshots) }));
  return parts;
}

/** @param {Risk} risk @param {Plan} plan @param {number} namesMax */
function riskText({ kind, applications, cost_to_avoid }, plan, namesMax) {
  const results = plan.applications.flatMap(application => application.results);
  /** @type {Record<string, number[]>} */
  const times = {
    'slow-first-copy': plan.sites.map(site => site.link?.first_copy_s ?? 0),
    degraded: results.map(result => result.degraded_s),
  };
  let text = times[kind]
    ? say('risk.' + kind, { time: duration(Math.max(...times[kind])) })
    : named('risk.', kind);
  if (cost_to_avoid !== null) text += ' ' + say('cost-to-avoid', { cost: money(cost_to_avoid) });
  const isGeneral = !applications.length || kind === 'investigation';
  return isGeneral ? text : labelled(namesText(applications, namesMax), text);
}

/** @param {Saving} saving */
function savingText({ application, measures, is_logical, relaxed_to_s, ...saving }) {
  const amount = money(saving.annual_saving);
  const key = is_logical ? 'saving-logical' : 'saving';
  return say(measures.includes('write-latency') ? 'saving-latency' : key, {
    application,
    measures: measures.map(measure => say('measure.' + measure)).join(say('measure-and')),
    limit: exact(relaxed_to_s),
    saving: saving.is_simulated ? say('saves', { amount }) : say('saves-at-most', { amount }),
  });
}

/** @param {Conflict['cause']} cause */
function causeText(cause) {
  const hasOwnSettings = data.assumptions.own_settings.length > 0;
  if (cause === 'simulated' && hasOwnSettings) return say('own-settings-miss');
  if (typeof cause === 'string') return named('cause.', cause);
  const [[name, fields]] = Object.entries(cause);
  const values = Object.entries(fields).map(([field, value]) => {
    if (typeof value === 'string') return [field, value];
    if (['duration_s', 'shortest_s'].includes(field)) return [field, exact(value)];
    if (['round_trip_s', 'restore_s', 'p99_s'].includes(field)) return [field, duration(value)];
    return [field, formatNumber(value)];
  });
  return texts['cause.' + name] ? say('cause.' + name, Object.fromEntries(values)) : name;
}

/** @param {Rejection} rejection */
const optionText = ({ protection, is_automatic, timeouts }) =>
  [
    named('protection.', protection),
    ...(is_automatic === null ? [] : [failoverText(is_automatic)]),
    ...(timeouts === 'tuned' ? [say('timeouts.tuned')] : []),
  ].join(say('comma'));

/** Why the simulation did not pass a finalist. @param {Rejection} rejection */
function rejectionText({ measure, figure, target_s, verdict, unknown_because, disaster }) {
  let text = say('sites-diverge');
  if (verdict === 'unknown' && unknown_because) {
    text = labelled(say('figure.unknown'), unknown_because);
  } else if (measure) {
    const values = { figure: figureText(figure), target: limitText(target_s) };
    text = say('against-target', { measure: say('measure.' + measure), ...values });
    if (verdict.startsWith('provisionally')) text += say('too-close');
  }
  return disaster ? labelled(named('disaster.', disaster), text) : text;
}
