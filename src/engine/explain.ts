/** Explains a failing simulated run: shrinks it, tries counterfactuals, and localizes the fault. */

import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Catalog } from '../catalog.ts';
import type { LogLine } from '../core/cluster.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import type { NodeEvent } from '../core/node-event.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { SentMessage } from '../core/sent-message.ts';
import { STATE_INVARIANTS } from '../core/state-invariant.ts';
import { mergeVerdicts } from '../core/verdict/verdict.ts';
import { type Explanation, explain as explanationOf } from '../rca/explain.ts';
import { nodesOfScenario } from '../rca/fewer-nodes.ts';
import { diagramOf } from '../rca/lamport-diagram.ts';
import type { RecordedReplay } from '../rca/recorded-replay.ts';
import { anomaliesLike } from '../run/trial.ts';
import { type RunOutcome, run } from '../run.ts';
import { writeContained } from '../store/contained-file.ts';
import { FILES } from '../store/run-directory.ts';
import { storedText } from '../store/stored-json.ts';
import { readRun } from '../store/stored-run.ts';
import { explanationJson, findingsOf } from '../text/explain/explanation.ts';
import { firstViolationOf } from '../text/explain/first-violation.ts';
import { passingRunDiagramOf } from '../text/explain/nearest-passing-run.ts';
import { basisOf, suspectsOf } from '../text/explain/suspects.ts';
import { displayPath } from '../text/format.ts';
import { summaryLine } from '../text/shrink.ts';
import type { Cause } from '../views/report.ts';
import type { Shrinking } from '../views/shrinking.ts';
import type { Context } from './context.ts';
import { BlamePool } from './explain/blame-pool.ts';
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
    { ...request, share: SHRINK_SHARE },
    context,
    async (shrinking, { pool, budget, tracker }) => {
      const { smallest: reproduction, pairs } = shrinking;
      tracker.phase('counterfactuals');
      const replay = await record(reproduction);
      pool.continueUntil(budget.part(COUNTERFACTUAL_SHARE).signal());
      const explanation = await explanationOf({ reproduction, pairs, trials: pool, replay, record });
      tracker.phase('patching the program');
      const blamePool = new BlamePool(request.jobs, () => pool.runs++);
      const blame = await blamePool.blame(shrinking, budget, catalog).finally(() => blamePool.close());
      return { shrinking, replay, explanation, blame };
    },
  );
  const { shrinking, explanation, replay, blame } = found;
  const nodes = nodesOfScenario(shrinking.smallest.scenario);
  const cause = {
    summary: summaryLine(shrinking),
    firstViolation: firstViolationOf(replay.results),
    reproduce: `npx faultline test ${quoted(displayPath(shrinking.file))}`,
    findings: findingsOf(explanation),
    story: diagramOf(replay, nodes, explanation.decisive),
    twin: passingRunDiagramOf(explanation, nodes),
    suspects: suspectsOf(blame),
    basis: basisOf(blame),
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

/** Replays it, and records its messages, logs and node events. */
async function observe(
  { scenario, plan, failure }: Reproduction,
  catalog: Catalog,
): Promise<RecordedReplay & Pick<RunOutcome, 'results'>> {
  // A replay blocks this process; between two, the progress line and signals get their turn.
  await setImmediate();
  const messages: SentMessage[] = [];
  const lines: LogLine[] = [];
  const recorder = { dir: '', op() {}, log: (line: LogLine) => lines.push(line) };
  const onSend = (sent: SentMessage) => messages.push(sent);
  const events: NodeEvent[] = [];
  const onNodeEvent = (event: NodeEvent) => events.push(event);
  const { history, faults, results } = await run({
    scenario,
    plan,
    catalog,
    recorder,
    onSend,
    onNodeEvent,
  });
  const witness = anomaliesLike(failure, results)[0]?.ops ?? [];
  // An invariant may report the bug in every run, even one in which clients see nothing wrong.
  const relevant = results.filter(
    ({ checker }) => checker !== STATE_INVARIANTS || checker === failure.checker,
  );
  const valid = mergeVerdicts(relevant.map((each) => each.valid));
  return { messages, lines, events, history, faults, witness, valid, results };
}
