/** Replays a simulated run with everything recorded, and makes its timelines. */
import type { Catalog } from '../../catalog.ts';
import { withoutHealWaits } from '../../core/faults/heal-waits.ts';
import { NONE } from '../../core/history/history.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import type { SentMessage } from '../../core/sent-message.ts';
import { STATE_INVARIANTS } from '../../core/state-invariant.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import { citedOperations } from '../../core/verdict/cited-operations.ts';
import { changed } from '../../rca/change.ts';
import { evidenceOf } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { RecordedRun } from '../../rca/conclusion/mechanisms/recording.ts';
import type { Finding } from '../../rca/copies/finding.ts';
import type { Explanation } from '../../rca/explain.ts';
import { diagramOfSteps } from '../../rca/steps/diagram.ts';
import type { Evidence } from '../../rca/steps/key-steps.ts';
import { stepsOf } from '../../rca/steps/steps.ts';
import { assemble } from '../../run/assemble.ts';
import { maskOf } from '../../run/mask.ts';
import { passingRunDiagramOf } from '../../text/explain/nearest-passing-run.ts';
import type { Cause, ExplainedRun } from '../../views/report.ts';
import type { Shrinking } from '../../views/shrinking.ts';
import type { RunSteps } from '../../views/steps.ts';
import { type RecordOptions, type ReplayRecord, recordReplay } from './record-replay.ts';
import { sourceLocator } from './source-frames.ts';

export interface ObservedReplay extends ReplayRecord {
  /** The actions and messages are analyzed as they were, so whatever quotes them must be masked. */
  readonly mask: ReturnType<typeof maskOf>;
  /** For a shrunk run of servers: the run from which it was shrunk, if there was time to record that. */
  readonly original?: ReplayRecord | undefined;
  /** Set if the run before shrinking may have had more nodes; see `shrunkNodeCountOf`. */
  readonly shrunkNodeCount?: number | undefined;
  /** What the copies of the anomaly's value show, if that value has been followed. */
  readonly finding?: Finding | undefined;
}

/** Records a run in this process. */
export async function observe(
  reproduction: Reproduction,
  catalog: Catalog,
  options?: RecordOptions,
): Promise<ObservedReplay> {
  return withMask(await recordReplay(reproduction, catalog, options), reproduction, catalog);
}

/** This also loads the run's modules, whose source maps locate the frames that a worker has recorded. */
export async function withMask(
  record: ReplayRecord,
  { scenario }: Reproduction,
  catalog: Catalog,
): Promise<ObservedReplay> {
  const { target, workload } = await assemble(scenario, catalog);
  return { ...record, mask: maskOf(target.plugin, workload.name) };
}

export function explainedRunOf(replay: ObservedReplay): ExplainedRun {
  const { history, lines: logs, faults, results, leaderships, shrunkNodeCount, outages = [] } = replay;
  return { history, logs, faults, results, outages, leaderships, shrunkNodeCount };
}

/** Programs on `Env` and Maelstrom nodes exchange messages without the kernel. */
export function isOnKernel({ actions }: ObservedReplay): boolean {
  return actions.some(({ kind }) => kind === 'connect' || kind === 'datagram');
}

/** Shrinking may have removed nodes, so the original run has its own list of them. */
export function unshrunkRun({
  original,
}: Pick<ObservedReplay, 'original'>): (ReplayRecord & RecordedRun) | undefined {
  const nodes = new Set(original?.actions.flatMap(({ kind, node }) => (kind === 'lifecycle' ? node : [])));
  return original && { ...original, nodes: [...nodes] };
}

type RunWithWitness = Omit<RecordedRun, 'nodes'> &
  Pick<ObservedReplay, 'anomaly' | 'witness' | 'results' | 'original'>;

/** Without `given`, the steps emphasize the evidence of the decoded calls. */
export function stepsOfReplay(
  replay: RunWithWitness,
  nodes: readonly string[],
  decisive: readonly SentMessage[] = [],
  given?: Evidence,
): RunSteps {
  const { anomaly } = replay;
  const evidence =
    given ?? (anomaly && evidenceOf({ ...replay, nodes, anomaly, unshrunk: unshrunkRun(replay) }));
  const cited = anomaly === undefined ? [] : citedOperations(anomaly);
  const witness = [...new Set([...cited, ...replay.witness])];
  const untilNs = endNsOf(replay);
  return stepsOf({ ...replay, witness, nodes, decisive, evidence, untilNs, locate: sourceLocator() });
}

/** The end of the witness. An anomaly without one, such as an outage, may go on after its time. */
export function endNsOf({ history, witness, anomaly, results }: RunWithWitness): number | undefined {
  if (anomaly === undefined || (anomaly.atNs === undefined && witness.length === 0)) return undefined;
  const invariants = results.find(({ checker }) => checker === STATE_INVARIANTS);
  const isInstant = invariants?.anomalies.includes(anomaly) || anomalyTraits(anomaly).symptom === 'exit';
  if (witness.length === 0 && isInstant) return anomaly.atNs;
  const entries = witness.flatMap((index) => [index, history.pairOf(index)]);
  const lastClient = Array.from({ length: history.length }, (_, i) => i).findLast((i) => history.isClient(i));
  const indices = witness.length === 0 || entries.includes(NONE) ? [lastClient ?? NONE] : entries;
  return indices.reduce((ns, i) => (i === NONE ? ns : Math.max(ns, history.timeNsAt(i))), anomaly.atNs ?? 0);
}

/** The nearest passing run needs another replay, and is omitted if the signal ends that. */
export async function timelinesOf(
  { smallest, pairs }: Pick<Shrinking, 'smallest' | 'pairs'>,
  replay: ObservedReplay,
  explanation: Explanation,
  catalog: Catalog,
  signal?: AbortSignal,
  evidence?: Evidence,
): Promise<Pick<Cause, 'story' | 'twin' | 'steps'>> {
  const nodes = nodesOfScenario(smallest.scenario);
  const change = explanation.nearestPassing?.change;
  const changedMessages = change !== undefined && 'message' in change ? [change.message] : [];
  const steps = stepsOfReplay(replay, nodes, [...explanation.decisive, ...changedMessages], evidence);
  const diagramOf = (shown: RunSteps['steps'], { faults, history }: ReplayRecord): Cause['story'] =>
    diagramOfSteps(shown, nodes, withoutHealWaits(faults, history, true));
  const story = diagramOf(steps.steps, replay);
  if (explanation.nearestPassing === null) return { story, twin: null, steps };
  const passing = await observe(changed(smallest, explanation.nearestPassing.change, pairs), catalog, {
    hasActions: true,
    signal,
  });
  if (signal?.aborted) return { story, steps };
  const lastMs = steps.steps.findLast(({ isRoutine }) => !isRoutine)?.atMs ?? 0;
  const shown = stepsOfReplay(passing, nodes, changedMessages).steps.filter(
    ({ atMs, kind }) => atMs <= lastMs || kind === 'result',
  );
  return {
    story,
    twin: passingRunDiagramOf(explanation.nearestPassing, diagramOf(shown, passing)),
    steps,
  };
}
