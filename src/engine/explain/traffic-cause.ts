/** What a failing real run keeps of its traffic: the steps around each witness, and their conclusion. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RecordedTraffic } from '../../core/traffic.ts';
import { provenAnomalies } from '../../core/verdict/leading-anomaly.ts';
import type { Anomaly, CheckResult } from '../../core/verdict/verdict.ts';
import { conclusionOf } from '../../rca/conclusion/conclusion.ts';
import { diagnose, isStall } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { WireEvidence } from '../../rca/conclusion/mechanisms/wire-evidence.ts';
import { type RealRun, trafficRun } from '../../rca/traffic/traffic-run.ts';
import { moment } from '../../text/format.ts';
import type { WitnessCalls } from '../../views/steps.ts';
import type { WorkerLauncher } from '../pool/launcher.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import { encodeReplay } from '../shrink/replay-transfer.ts';
import { endNsOf, type ObservedReplay, stepsOfReplay } from './observed-replay.ts';
import { NAME_FIELDS } from './replay-cause.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const WORKER = fileURLToPath(new URL(`./traffic-worker${EXTENSION}`, import.meta.url));
const ANOMALIES_MAX = 3;
const AFTERMATH_NS = 2e9;
/** Attribution learns from the calls of other operations. */
const ACTIONS_MIN = 20_000;
const LINKS_NAMED_MAX = 4;

export type CheckedRun = RealRun & { readonly results: readonly CheckResult[] };

export interface TrafficJob {
  /** The run with its traffic. */
  readonly encoded: string;
}

/** Covers the first anomaly of each type. Empty if no call could be decoded. */
export function witnessCalls(
  run: CheckedRun,
  traffic: RecordedTraffic,
  mask: ObservedReplay['mask'],
): WitnessCalls[] {
  return maskedCalls(unmaskedCalls(run, traffic), mask);
}

/** Leaves the event loop free for other runs, whose clients would time out, and whose leases would expire. */
export async function witnessCallsInWorker(
  run: CheckedRun,
  traffic: RecordedTraffic,
  mask: ObservedReplay['mask'],
  launcher: WorkerLauncher | undefined,
): Promise<WitnessCalls[]> {
  const pool = new WorkerPool<TrafficJob, WitnessCalls[]>({
    module: WORKER,
    launcher,
    size: 1,
    purpose: 'decodes calls',
  });
  // A stored run has only values that can be copied.
  const jobs = [{ encoded: encodeReplay({ ...run, traffic })! }];
  const results: WitnessCalls[][] = [];
  await pool.run({ jobs, inOrder: (result) => results.push(result) > 0 }).finally(() => pool.close());
  return maskedCalls(results.flat(), mask);
}

function maskedCalls(witnesses: readonly WitnessCalls[], mask: ObservedReplay['mask']): WitnessCalls[] {
  return witnesses.map(({ anomaly, ...shown }) => ({ anomaly, ...mask.excerpts(shown, NAME_FIELDS) }));
}

/** The result may still have the credentials of the target's environment. */
export function unmaskedCalls(run: CheckedRun, traffic: RecordedTraffic): WitnessCalls[] {
  const anomalies = provenAnomalies(run.results)
    .filter(({ check, anomaly }) => anomaly === check.anomalies.find(({ type }) => type === anomaly.type))
    .slice(0, ANOMALIES_MAX)
    .map(({ anomaly }) => anomaly);
  const endNs = (anomaly: Anomaly): number =>
    (isStall(anomaly) ? undefined : endNsOf({ ...run, actions: [], anomaly, witness: anomaly.ops })) ??
    Infinity;
  const recorded = trafficRun(run, shortened(traffic, Math.max(...anomalies.map(endNs)) + AFTERMATH_NS));
  const wire = recorded.wire!;
  if (!wire.messages.some(({ call }) => call !== undefined)) return [];
  return anomalies.map((anomaly) => {
    const input = { ...run, ...recorded, anomaly, witness: anomaly.ops };
    const isCovered = endNs(anomaly) <= wire.cutOffNs;
    const found = isCovered ? diagnose(input) : undefined;
    const steps = stepsOfReplay(input, run.nodes, [], isCovered ? undefined : { cited: [], related: [] });
    return {
      anomaly: anomaly.message,
      steps: { ...steps, limits: limitSentences(wire) },
      ...(found && {
        conclusion: conclusionOf(input),
        diagnosis: { stage: found.stage, defect: found.defect },
      }),
    };
  });
}

/** Decoding takes seconds, and what comes long after the witness does not explain it. */
function shortened(traffic: RecordedTraffic, untilNs: number): RecordedTraffic {
  const { actions } = traffic;
  const end = actions.findIndex(({ timeNs }, i) => i >= ACTIONS_MIN && timeNs > untilNs);
  return end < 0 ? traffic : { ...traffic, actions: actions.slice(0, end), cutOffNs: actions[end]!.timeNs };
}

function limitSentences({ messages, cutOffNs, hasOneClock, hasAllSends }: WireEvidence): string[] {
  const undecoded = new Set(
    messages.flatMap(({ isUndecoded, from, to }) => (isUndecoded ? [from, to].sort().join(' ↔ ') : [])),
  );
  const links =
    [...undecoded].slice(0, LINKS_NAMED_MAX).join(', ') + (undecoded.size > LINKS_NAMED_MAX ? ', …' : '');
  return [
    'The calls were recorded on the network, so file operations and source lines are not known.',
    'The operation of each call is inferred from times and values, and *** stands for a masked value.',
    cutOffNs < Infinity &&
      `The recording ends at ${moment(Math.max(0, cutOffNs))}; later calls are not known.`,
    undecoded.size > 0 && `Some traffic could not be decoded (${links}); only its size is shown.`,
    !hasOneClock && 'The nodes ran on several machines, so the order of their calls is approximate.',
    !hasAllSends && 'Calls that did not reach a running node may be missing.',
  ].filter((each) => each !== false);
}
