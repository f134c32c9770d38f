/** Explains a failing simulated run: shrinks it, tries counterfactuals, and localizes the fault. */

import path from 'node:path';
import { quoted } from '../core/escaping/shell-word.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { type Explanation, explain as explanationOf } from '../rca/explain.ts';
import { nodesOfScenario } from '../rca/fewer-nodes.ts';
import { dataPackets } from '../rca/steps/diagram.ts';
import { nativeNodesOf } from '../rca/steps/native.ts';
import { writeContained } from '../store/contained-file.ts';
import { FILES } from '../store/run-directory.ts';
import { storedText } from '../store/stored-json.ts';
import { readRun } from '../store/stored-run.ts';
import { explanationJson, findingsOf } from '../text/explain/explanation.ts';
import { firstViolationOf } from '../text/explain/first-violation.ts';
import { basisOf, nativeLimit, suspectsOf } from '../text/explain/suspects.ts';
import { displayPath } from '../text/format.ts';
import { summaryLine } from '../text/shrink.ts';
import type { Cause } from '../views/report.ts';
import type { Shrinking } from '../views/shrinking.ts';
import type { Context } from './context.ts';
import { BlamePool } from './explain/blame-pool.ts';
import { isOnKernel, observe, timelinesOf } from './explain/observed-replay.ts';
import { writeReport } from './report.ts';
import { type ShrinkRequest, withShrunk } from './shrink.ts';

/** Shares of the time that is left when each step starts; fault localization gets the rest. */
const SHRINK_SHARE = 0.5;
const COUNTERFACTUAL_SHARE = 0.5;

export interface Explained {
  readonly shrinking: Shrinking;
  readonly explanation: Explanation;
  /** The content of `explanation.json`. */
  readonly cause: Cause & Required<Pick<Cause, 'suspects' | 'basis' | 'reproduce'>>;
  /** Path of the report, which includes the cause. */
  readonly report: string;
}

export async function explain(request: ShrinkRequest, context: Context): Promise<Explained> {
  const { catalog } = context;
  const record = (reproduction: Reproduction) => observe(reproduction, catalog);
  const found = await withShrunk(
    { ...request, share: SHRINK_SHARE, withBaseline: true },
    context,
    async (shrinking, { pool, budget, tracker, variants }) => {
      const { smallest: reproduction, pairs } = shrinking;
      tracker.phase('counterfactuals');
      const replay = await observe(reproduction, catalog, { hasActions: true });
      pool.continueUntil(budget.part(COUNTERFACTUAL_SHARE).signal());
      const messages = isOnKernel(replay) ? dataPackets(replay.messages, replay.actions) : replay.messages;
      const explanation = await explanationOf({
        reproduction,
        pairs,
        trials: pool,
        replay,
        messages,
        record,
      });
      const native = [...nativeNodesOf(replay.actions)];
      // Only the clients could be patched, and that would blame them for what a server did.
      if (native.length === nodesOfScenario(reproduction.scenario).length)
        return { shrinking, replay, explanation, native, blame: undefined };
      tracker.phase('patching the program');
      const blamePool = new BlamePool(request.jobs, () => pool.runs++);
      const blame = await blamePool
        .blame({ ...shrinking, variants }, budget, catalog)
        .finally(() => blamePool.close());
      return { shrinking, replay, explanation, native, blame };
    },
  );
  const { shrinking, explanation, replay, native, blame } = found;
  const cause = {
    summary: summaryLine(shrinking),
    firstViolation: firstViolationOf(replay.results),
    reproduce: `npx --no-install faultline test ${quoted(displayPath(shrinking.file))}`,
    findings: findingsOf(explanation),
    ...(replay.anomaly && { anomaly: replay.anomaly.message }),
    ...(await timelinesOf(shrinking, replay, explanation, catalog)),
    suspects: blame === undefined ? [] : suspectsOf(blame),
    basis: [blame ? basisOf(blame) : 'No suspect was identified.', ...nativeLimit(native)].join(' '),
    ...explanationJson(explanation),
  };
  const report = await storeCause(path.dirname(shrinking.file), cause, context);
  return { shrinking, explanation, cause, report };
}

/** Writes `explanation.json`, and renders the run's report with it. Returns the path of the report. */
export async function storeCause(dir: string, cause: Cause, { catalog }: Context): Promise<string> {
  writeContained(dir, FILES.explanation, storedText('explanation', cause));
  const stored = readRun(dir);
  return writeReport({ ...stored, result: stored.result! }, catalog);
}
