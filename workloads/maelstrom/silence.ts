/** Finds nodes that have stopped responding. Maelstrom accepts that once anything has succeeded. */
import { type CheckContext, type CheckResult, type History, lastHealMs } from '../../src/index.ts';

/** Timeouts in a row, and the seconds over which their requests were sent. Single timeouts are allowed. */
const PROOF = { count: 5, seconds: 10 } as const;
const DOUBT = { count: 3, seconds: 3 } as const;
const OPS_SHOWN = 3;

type Finding = Pick<CheckResult, 'valid' | 'summary' | 'anomalies'>;

export function finalSilence(history: History, { faults }: CheckContext): Finding | undefined {
  const healedMs = lastHealMs(faults);
  const ops = finalTimeouts(history).filter((i) => history.timeNsAt(i) / 1e6 >= healedMs);
  if (ops.length < DOUBT.count) return undefined;
  const [fromS, untilS] = [history.timeNsAt(ops[0]!) / 1e9, history.timeNsAt(ops.at(-1)!) / 1e9];
  if (untilS - fromS < DOUBT.seconds) return undefined;
  const summary = `all ${ops.length} operations since ${fromS.toFixed(1)} s timed out, with no fault active`;
  if (ops.length < PROOF.count || untilS - fromS < PROOF.seconds)
    return { valid: 'unknown', summary, anomalies: [] };
  const anomaly = { type: 'unavailable', message: summary, ops: ops.slice(0, OPS_SHOWN) };
  return { valid: false, summary, anomalies: [anomaly] };
}

/** The invocations after the last response that timed out. */
function finalTimeouts(history: History): number[] {
  const invocations: number[] = [];
  let response = history.length - 1;
  for (; response >= 0; response--) {
    if (!history.isClient(response) || history.typeAt(response) === 'invoke') continue;
    const error = history.errorAt(response);
    if (error === 'timeout') invocations.push(history.pairOf(response));
    else if (error !== 'run-ended') break;
  }
  return invocations.filter((i) => i > response).sort((a, b) => a - b);
}
