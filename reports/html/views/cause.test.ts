/** Suspects in the report: their names, locations and evidence. */
import { expect, it } from 'vitest';
import type { Cause } from '../../../src/index.ts';
import { sampleRun } from '../../testing/sample-run.ts';
import html from '../index.ts';

const cause: Cause = {
  summary: 'Shrunk to 1 fault.',
  findings: [],
  curve: [],
  story: { lanes: ['client 1', 'n1'], leftOut: 0, rows: [] },
};
const suspect = {
  name: 'Election.isFree',
  place: 'targets/x/election.ts:12',
  evidence: 'Had it said the opposite, the run had passed.',
  source: ['isFree(): boolean {', '  return this.votes < 2 && true;', '}'],
};

it('shows suspects with their source, and nothing if none were searched for', async () => {
  const run = sampleRun({ valid: false });
  const page = await html.render({ ...run, cause: { ...cause, suspects: [suspect] } });
  expect(page).toContain('<b>Election.isFree</b> <code>targets/x/election.ts:12</code>');
  expect(page).toContain('isFree(): boolean {\n  return this.votes &lt; 2 &amp;&amp; true;\n}');
  expect(await html.render({ ...run, cause })).not.toContain('Suspect functions');
});

it("quotes the conclusion of a real run's simulated counterpart, as text", async () => {
  const run = sampleRun({ valid: false });
  const simulated = {
    simulatedRun: '../other',
    simulatedConclusion: ['The failure needs no <fault>.', 'A read is stale.'],
  };
  const page = await html.render({ ...run, cause: { ...cause, ...simulated } });
  const header = page.slice(page.indexOf('<header'), page.indexOf('</header>'));
  expect(header).toContain('<a href="./../other/report.html">a simulated run with the same anomaly</a>');
  expect(header).toMatch(/a different run: .*, in which other nodes may lead/);
  expect(header).toContain('<span>A read is stale.</span> <span>The failure needs no &lt;fault&gt;.</span>');
  expect(await html.render({ ...run, cause })).not.toContain('a simulated run with the same anomaly');
});
