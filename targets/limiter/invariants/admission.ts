/** Admission control follows additive increase and multiplicative decrease, and sheds by priority. */
import { after, type Check } from '../../shared/invariants/calls.ts';
import {
  BUSY_RATIO,
  IN_TIME_RATIO,
  LOST_RATIO,
  PRIORITIES,
  SHARE_PER_PRIORITY,
} from '../backpressure/admission.ts';
import { DECREASE_RATIO, LIMIT_MAX, LIMIT_MIN, LIMIT_START } from '../backpressure/aimd-limit.ts';
import type { LimiterNode } from '../node.ts';
import { settingsOf } from '../settings.ts';

export function watchAdmission(node: LimiterNode, check: Check): void {
  const { env, admission } = node.inspect();
  const isEnabled = settingsOf(env).backpressure !== 'none';
  const running = new Map<number, { readonly sinceMs: number; readonly timeoutMs: number }>();
  const overdue = new Set<number>();
  let [limit, decreasedMs] = [LIMIT_START, Number.NEGATIVE_INFINITY];

  /** One overload causes one decrease. */
  function onLate(id: number, nowMs: number): void {
    if (!overdue.has(id) && running.get(id)!.sinceMs >= decreasedMs)
      [limit, decreasedMs] = [Math.max(LIMIT_MIN, limit * DECREASE_RATIO), nowMs];
    overdue.add(id);
  }

  function remove(id: number): void {
    running.delete(id);
    overdue.delete(id);
  }

  after(admission, 'admit', (isAdmitted, ...[id, { priority, timeoutMs }, sinceMs]) => {
    const share = 1 - SHARE_PER_PRIORITY * Math.min(priority, PRIORITIES - 1);
    check(
      isAdmitted === (!isEnabled || running.size < share * limit),
      () =>
        `priority ${priority} was ${isAdmitted ? 'admitted' : 'shed'} at ${running.size} of ${limit} slots`,
    );
    if (isAdmitted) running.set(id, { sinceMs, timeoutMs });
  });

  after(admission, 'end', (_, id, nowMs) => {
    const query = running.get(id);
    if (query === undefined) return;
    if (nowMs - query.sinceMs > IN_TIME_RATIO * query.timeoutMs) onLate(id, nowMs);
    else if (running.size >= BUSY_RATIO * limit) limit = Math.min(LIMIT_MAX, limit + 1 / limit);
    remove(id);
  });

  after(admission, 'expire', (lost, nowMs) => {
    for (const [id, { sinceMs, timeoutMs }] of running) {
      if (nowMs - sinceMs > timeoutMs) onLate(id, nowMs);
      check(
        lost.includes(id) === (nowMs - sinceMs) / timeoutMs > LOST_RATIO,
        'a query is presumed lost on schedule',
      );
    }
    for (const id of lost) remove(id);
    const { admitted, admissionLimit } = admission.status;
    check(
      admitted === running.size && admissionLimit === Math.round(limit),
      () =>
        `the limit is ${admissionLimit} with ${admitted} queries, instead of ${limit} with ${running.size}`,
    );
  });
}
