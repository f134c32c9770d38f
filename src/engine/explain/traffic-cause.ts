/** What a failing real run keeps of its traffic: the steps around each witness, and their conclusion. */
import type { RecordedTraffic } from '../../core/traffic.ts';
import { provenAnomalies } from '../../core/verdict/leading-anomaly.ts';
import type { Anomaly, CheckResult } from '../../core/verdict/verdict.ts';
import { conclusionOf } from '../../rca/conclusion/conclusion.ts';
import { diagnose, isStall } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { WireEvidence } from '../../rca/conclusion/mechanisms/wire-evidence.ts';
import { type RealRun, trafficRun } from '../../rca/traffic/traffic-run.ts';
import { moment } from '../../text/format.ts';
import type { WitnessCalls } from '../../views/steps.ts';
import { endNsOf, type ObservedReplay, stepsOfReplay } from './observed-replay.ts';
import { NAME_FIELDS } from './replay-cause.ts';

const ANOMALIES_MAX = 3;
const AFTERMATH_NS = 2e9;
/** Attribution learns from the calls of other operations. */
const ACTIONS_MIN = 20_000;
const LINKS_NAMED_MAX = 4;

/** Covers the first anomaly of each type. Empty if no call could be decoded. */
export function witnessCalls(
  run: RealRun & { readonly results: readonly CheckResult[] },
  traffic: RecordedTraffic,
  mask: ObservedReplay['mask'],
): WitnessCalls[] {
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
    const steps = stepsOfReplay(input, run.nodes, [], isCovered);
    const shown = {
      steps: { ...steps, limits: limitSentences(wire) },
      ...(found && {
        conclusion: conclusionOf(input),
        diagnosis: { stage: found.stage, defect: found.defect },
      }),
    };
    return { anomaly: anomaly.message, ...mask.excerpts(shown, NAME_FIELDS) };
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
