/**
 * Checks what workers actually did. They log `acts`, with a job and a token, whenever a job performs an
 * action. Once a newer lease of a job has acted, no older one may, however long its worker was paused or
 * partitioned.
 */
import { type Anomaly, type LogLine, parseLogEvent } from '../../src/index.ts';
import type { Findings } from '../lib/findings.ts';
import { msOf } from '../lib/wording.ts';
import { areNumbers, areTexts } from './ledger.ts';
import { writeTimeNs } from './write-times.ts';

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

/** Returns the number of acts. */
export function checkRunners(logs: readonly LogLine[], findings: Findings): number {
  const newest = new Map<string, Act & { readonly line: LogLine }>();
  let count = 0;
  for (const line of logs) {
    const act = actOf(line.text);
    if (act === undefined) continue;
    count++;
    const other = newest.get(act.job);
    if (other === undefined || other.token <= act.token) newest.set(act.job, { ...act, line });
    else if (other.line.node === line.node || writeTimeNs(line, logs) >= other.line.timeNs) {
      findings.add('two-runners', () => ({
        message: `job ${act.job} continued on ${line.node} after ${other.line.node} had taken it over`,
        steps: [describeAct(other.line, other), describeAct(line, act)],
        ops: [],
        atNs: line.timeNs,
        detail: { job: act.job },
      }));
    }
  }
  return count;
}

function describeAct({ node, timeNs }: LogLine, { token }: Act): string {
  return `${node} worked on it with token ${token} at ${msOf(timeNs)} ms.`;
}
