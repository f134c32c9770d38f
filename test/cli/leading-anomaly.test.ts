/** The console and the report open with what clients saw, and a failure keeps its identity. */

import { expect, it } from 'vitest';
import { assertions } from '../../checkers/assertions.ts';
import { contextOf, historyOf, lines } from '../../checkers/testing/history.ts';
import html from '../../reports/html/index.ts';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { withDeclaredTraits } from '../../src/core/verdict/anomalies.ts';
import { leadingAnomaly, withLikelyCause } from '../../src/core/verdict/leading-anomaly.ts';
import { causeOfStored } from '../../src/engine/explain/original-run.ts';
import { worstFailure } from '../../src/engine/shrink.ts';
import { type Anomaly, always, type CheckResult, type LogLine, TRAITS } from '../../src/index.ts';
import { conclusionOfRun } from '../../src/rca/conclusion/story-conclusion.ts';
import { withClientAssertions } from '../../src/run/assertions.ts';
import { Painter } from '../../src/text/painter.ts';
import { checkLines } from '../../src/text/run.ts';
import { scratchDirectory } from '../setup/scratch.ts';

const history = historyOf(lines([[0, 'read 2', 1000, 2000]]));

const failed = (checker: string, anomaly: Anomaly): CheckResult => ({
  checker,
  valid: false,
  summary: 'failed',
  anomalies: [anomaly],
});
const inside = (traits: object, atNs = 1e9): CheckResult =>
  failed('monitor', { type: 'balance', message: 'the books differ', ops: [], atNs, ...traits });
const outside = (traits: object): CheckResult =>
  failed('orders', { type: 'odd-order', message: 'an order went wrong', ops: [0], ...traits });
const consoleText = (results: readonly CheckResult[]): string =>
  checkLines(withLikelyCause(results, history), new Painter(false)).join('\n');

it.each([
  ['an invariant', TRAITS.invariant, TRAITS.duplicated],
  ['an assertion', TRAITS.assertion, TRAITS.outage],
  ["a user's internal check", { severity: 'loss', origin: 'node' }, TRAITS.stale],
  ['an invariant of an earlier release', { detail: { invariantText: 'x', nodes: [] } }, TRAITS.inconsistent],
])('%s is the cause of what clients saw, and still identifies the failure', async (_, cause, effect) => {
  const results = [inside(cause), outside(effect)];
  expect(consoleText(results)).toMatch(/^ +✗ orders.*\n.*went wrong\n +likely cause: the books differ\n/);
  const sample = sampleRun({ valid: true, opCount: 20 });
  const input = { ...sample, history, result: { ...sample.result, valid: false, results, faults: [] } };
  expect(conclusionOfRun(input).join()).toContain('order went wrong');
  expect(await html.render(input)).toMatch(/<h1>Odd order.*<svg.*Likely cause[^\n]*\n<p>the books differ/s);
  expect(worstFailure(results)).toEqual({ checker: 'monitor', type: 'balance' });
});

it('the report opens with what clients saw after explain has followed the invariant', async () => {
  const results = [inside(TRAITS.invariant), outside(TRAITS.duplicated)];
  const sample = sampleRun({ valid: true, opCount: 20 });
  const run = { ...sample, history, result: { ...sample.result, valid: false, results, faults: [] } };
  const input = {
    ...run,
    cause: causeOfStored(
      { ...run, dir: scratchDirectory('faultline-run-'), scenario: run.result.scenario },
      worstFailure(results),
    ),
  };
  expect(await html.render(input)).toMatch(
    /<h1>Odd order.*<svg.*Likely cause.*<h2>Cause.*--anomaly odd-order.*needs no fault\. The books differ/s,
  );
  // A suite prints this headline above the explanation's conclusion.
  expect(await html.headline(input)).toMatch(/balance/i);
});

it('a violation is no cause of an earlier anomaly, or of one that a new check has withdrawn', () => {
  expect(consoleText([inside(TRAITS.invariant, 3e9), outside(TRAITS.lost)])).not.toContain('cause');
  const [marked] = withLikelyCause([inside(TRAITS.invariant), outside(TRAITS.lost)], history);
  expect(marked!.anomalies[0]!.isLikelyCause).toBe(true);
  expect(consoleText([marked!])).not.toContain('cause');
});

it("a client's assertion is what a client saw", () => {
  const logs: LogLine[] = [];
  withClientAssertions(
    { nowNs: () => 0 },
    (line) => logs.push(line),
    () => always(false, 'the cart is full'),
  );
  const checker = assertions();
  const own = withDeclaredTraits(checker.check(history, contextOf({ logs })), checker.anomalyTraits);
  expect(leadingAnomaly([outside(TRAITS.outage), own])?.check).toBe(own);
});
