// Fills the sections of the page, and again when the language changes.

/** @param {Plan} plan */
const risksSection = plan => [
  make('h2', say('risks')),
  bullets(plan.risks.map(risk => local(risk.text))) ?? make('p', say('no-risks')),
];

function render() {
  const plan = data.plan ?? data.closest_plan;
  renderHead(say('plan-title', { estate: local(data.estate_text) }));
  const sections = {
    summary: answerSection(),
    build: plan && buildSection(plan),
    sites: plan && sitesSection(plan),
    cost: plan && costSection(plan),
    risks: plan && risksSection(plan),
    savings: plan && savingsSection(plan),
    alternatives: plan && !data.unfinished ? alternativesSection(plan) : null,
    rejected: rejectedSection(),
    results: plan && resultsSection(plan),
    assumptions: assumptionsSection(plan),
    method: methodSection(plan),
  };
  for (const [id, content] of Object.entries(sections)) fill(id, content);
}

renderOnLanguageChange(render);
expandWhenPrinting(':is(#results, #notes)');
render();
