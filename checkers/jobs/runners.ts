/**
 * Checks what workers actually did. They log `acts`, with a job and a token, whenever a job performs an
 * action. Once a newer lease of a job has acted, no older one may, however long its worker was paused or
 * partitioned.
 */

import { type Anomaly, type FaultRecord, type LogLine, parseLogEvent } from '../../src/index.ts';
import type { Findings } from '../lib/findings.ts';
import { outOfRange } from '../lib/mismatch.ts';
import { msOf } from '../lib/wording.ts';
import { areNumbers, areTexts } from './ledger.ts';
import { WriteTimes } from './write-times.ts';

interface Act {
  readonly job: string;
  readonly token: number;
}

export function actOf(text: string): Act | undefined {
  const event = text.includes('acts') ? parseLogEvent(text) : undefined;
  if (event?.name !== 'acts') return undefined;
  const { fields } = event;
  return areTexts(fields, ['job']) && areNumbers(fields, ['token']) ? (fields as unknown as Act) : undefined;
}

/**
 * Dates an anomaly by the first act of the offending lease, or else by the last act of its job. The ledger
 * has no times, and it is read at the end of the run, long after the faults that matter.
 */
export function dated(anomaly: Anomaly, logs: readonly LogLine[]): Anomaly {
  const detail = (anomaly.detail ?? {}) as Partial<Act>;
  const { job, token } = detail;
  if (job === undefined || anomaly.atNs !== undefined) return anomaly;
  const acts = logs.filter(({ text }) => text.includes(job) && actOf(text)?.job === job);
  const line = token === undefined ? acts.at(-1) : acts.find(({ text }) => actOf(text)!.token === token);
  return line === undefined ? anomaly : { ...anomaly, detail: { ...detail, atMs: msOf(line.timeNs) } };
}

/** Returns the number of acts, and of those that may or may not have followed a takeover. */
export function checkRunners(
  logs: readonly LogLine[],
  faults: readonly FaultRecord[],
  findings: Findings,
): { readonly acts: number; readonly unordered: number } {
  const inOrder = new Map<string, (Act & { readonly line: LogLine })[]>();
  const counts = { acts: 0, unordered: 0 };
  let writeTimes: WriteTimes | undefined;
  for (const line of logs) {
    const act = actOf(line.text);
    if (act === undefined) continue;
    counts.acts++;
    const earlier = inOrder.get(act.job) ?? [];
    if ((earlier.at(-1)?.token ?? -Infinity) <= act.token) {
      earlier.push({ ...act, line });
      inOrder.set(act.job, earlier);
      continue;
    }
    writeTimes ??= new WriteTimes(logs, faults);
    const written = writeTimes.of(line);
    const other = earlier.findLast(
      ({ token, line: { node, timeNs } }) =>
        token > act.token && (node === line.node || timeNs <= written.timeNs),
    );
    if (other !== undefined) {
      findings.add('two-runners', () => ({
        message: `job ${act.job} continued on ${line.node} after ${other.line.node} had taken it over`,
        mismatch: outOfRange(
          `the lease token with which ${line.node} worked on job ${act.job}`,
          { min: other.token },
          act.token,
        ),
        steps: [describeAct(other.line, other), describeAct(line, act)],
        ops: [],
        atNs: line.timeNs,
        detail: { job: act.job },
      }));
    } else if (written.isSkewed) counts.unordered++;
  }
  return counts;
}

function describeAct({ node, timeNs }: LogLine, { token }: Act): string {
  return `${node} worked on it with token ${token} at ${msOf(timeNs)} ms.`;
}
