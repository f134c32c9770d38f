/** Helpers for scripted single-log histories in the checker's tests. */
import type { CheckContext, CheckResult } from '../../../src/index.ts';
import { contextOf, historyOf, type OpSpec } from '../../testing/history.ts';
import { type LogOptions, log } from '../index.ts';

export type Pair = readonly [offset: number | null, value: unknown];

export function check(
  specs: readonly OpSpec[],
  context: Partial<CheckContext> = {},
  options: LogOptions = {},
): CheckResult {
  return log(options).check(historyOf(specs), contextOf(context));
}

/** A 10 ms operation of a process; its position in the list determines its time. */
export type Step = Omit<OpSpec, 'fromMs' | 'toMs'> & { readonly open?: true };

export function script(...steps: readonly Step[]): OpSpec[] {
  return steps.map(({ open, ...step }, i) => ({
    ...step,
    fromMs: 20 * i,
    ...(open ? {} : { toMs: 20 * i + 10 }),
  }));
}

/** Sends values to key `k`; the result contains their offsets. */
export const send = (process: number, ...pairs: readonly Pair[]): Step => ({
  process,
  f: 'send',
  value: pairs.map(([, value]) => ['send', 'k', value]),
  output: pairs.map(([offset, value]) => ['send', 'k', [offset, value]]),
});
export const poll = (process: number, ...pairs: readonly Pair[]): Step => ({
  process,
  f: 'poll',
  value: [['poll']],
  output: [['poll', pairs.length === 0 ? {} : { k: pairs }]],
});
export const assign = (process: number, value: unknown = ['k']): Step => ({ process, f: 'assign', value });
export const subscribe = (process: number): Step => ({ process, f: 'subscribe', value: ['k'] });
export const info = (step: Step): Step => ({ ...step, output: step.value, outcome: 'info' });
export const failed = (step: Step): Step => ({ ...step, output: step.value, outcome: 'fail' });

export function found(result: CheckResult) {
  return result.anomalies.map(({ type, message, ops }) => ({ type, message, ops }));
}
