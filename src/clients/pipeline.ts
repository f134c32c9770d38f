/**
 * Lets `effects` and `dequeue` wait for background work. They wait only while something that was acknowledged
 * is missing, and never add it themselves: what has not arrived in time is left for the checkers to report.
 */
import type { Completion, Invocation } from '../core/history/op.ts';
import { parseDuration } from '../core/quantity.ts';
import type { ClientDescription } from '../target/client-description.ts';
import { WATCH_WAIT_MS } from './feeds/feed-client.ts';
import type { Attempt, Limits, Link } from './link.ts';
import { pollingMs } from './polling.ts';
import type { Section } from './sections.ts';
import { nowMs, sleep } from './timers.ts';

const DEFAULTS_S = { effects: 30, dequeue: 2, settle: 1 } as const;
const EFFECTS_POLL_MS = 1000;
const DEQUEUE_POLL_MS = 50;
/** Keeps the final drain from using up its attempts while the queue is busy. */
const BUSY_PAUSE_MS = 500;
/** A read of all effects waits this much longer for a backlog that shrinks, and is then repeated. */
const BACKLOG_MS_MAX = 600_000;
/** One read of all effects gets at least this long, whatever `--op-timeout` is. */
const READ_TIMEOUT_MS = 5000;

function durationMs(given: ClientDescription['wait'], defaultS: number): number {
  return 1000 * parseDuration(given ?? defaultS, 's')!;
}

/** How long the final read waits for the next missing effect. */
function patienceMsOf({ wait, settle }: ClientDescription): number {
  return durationMs(wait, DEFAULTS_S.effects) + durationMs(settle, DEFAULTS_S.settle);
}

/** By function, how much longer than `--op-timeout` an operation may take. */
export function waitsMsOf(
  description: ClientDescription,
  sections: readonly Section[],
): Record<string, number> {
  const polling = Object.fromEntries(
    sections.flatMap(({ operations }) => [...operations].map(([f, steps]) => [f, pollingMs(steps)] as const)),
  );
  const dequeueMs = durationMs(description.wait, DEFAULTS_S.dequeue) + DEQUEUE_POLL_MS + BUSY_PAUSE_MS;
  return {
    ...polling,
    effects: patienceMsOf(description) + BACKLOG_MS_MAX + EFFECTS_POLL_MS + READ_TIMEOUT_MS,
    // A watch waits again if it has to replace its stream.
    ...('watch' in polling && { watch: 2 * WATCH_WAIT_MS }),
    dequeue: dequeueMs + (polling.dequeue ?? 0),
  };
}

export class Pipeline {
  readonly #description: ClientDescription;
  readonly #opTimeoutMs: number;
  readonly #effectsWaitMsMax: number;
  /** Submitted ids, or enqueued values that no dequeue has returned. */
  readonly #acknowledged = new Set<unknown>();
  /** Values that a dequeue returned before their enqueue had completed. */
  readonly #early = new Set<unknown>();
  /** Each of them may have taken a value. */
  #unknownDequeues = 0;
  /** The number of effects at which a read has given up on a missing one. */
  #stalledCount: number | undefined;

  constructor(description: ClientDescription, opTimeoutMs = READ_TIMEOUT_MS, effectsWaitS = Infinity) {
    this.#effectsWaitMsMax = 1000 * effectsWaitS;
    this.#description = description;
    this.#opTimeoutMs = opTimeoutMs;
  }

  async perform(link: Link, op: Invocation, limits: Limits): Promise<Attempt> {
    if (op.f === 'effects') return this.#effects(link, op, limits.signal);
    if (op.f === 'dequeue') return this.#dequeue(link, op, limits.signal);
    const attempt = await link.attempt(op, limits);
    const isAwaited = attempt.completion.type === 'ok' && (op.f === 'submit' || op.f === 'enqueue');
    if (isAwaited && !this.#early.delete(op.value)) this.#acknowledged.add(op.value);
    return attempt;
  }

  async #effects(link: Link, op: Invocation, signal: AbortSignal | undefined): Promise<Attempt> {
    const settleMs = durationMs(this.#description.settle, DEFAULTS_S.settle);
    const patienceMs = Math.min(patienceMsOf(this.#description), Math.max(settleMs, this.#effectsWaitMsMax));
    const endMs = nowMs() + patienceMs + BACKLOG_MS_MAX;
    let fewest = { missing: Infinity, sinceMs: nowMs() };
    const timeoutMs = Math.max(this.#opTimeoutMs, READ_TIMEOUT_MS);
    let last = { count: -1, sinceMs: 0 };
    for (;;) {
      const attempt = await link.attempt(op, { signal, timeoutMs });
      const { type, value } = attempt.completion;
      if (type !== 'ok' || !Array.isArray(value)) return attempt;
      const entries = value.map((each) => (Array.isArray(each) ? each : [each, 1]));
      const count = entries.reduce((sum, [, times]) => sum + (Number(times) || 0), 0);
      if (count !== last.count) last = { count, sinceMs: nowMs() };
      // A timer may fire a little early.
      const isSettled = nowMs() - last.sinceMs >= settleMs - 1;
      const ids = new Set(entries.map(([id]) => id));
      const missing = [...this.#acknowledged].filter((id) => !ids.has(id)).length;
      if (missing < fewest.missing) fewest = { missing, sinceMs: nowMs() };
      const isComplete = attempt.isFinished && missing === 0;
      if (isComplete && isSettled) return attempt;
      // A pipeline that has done nothing since an earlier read gave up has already had the whole `wait`.
      const waitMsMax = count === this.#stalledCount ? 1000 * DEFAULTS_S.effects + settleMs : Infinity;
      // A pipeline that is slow but working has lost nothing, so each arrival starts the wait again.
      const hasStalled = nowMs() >= fewest.sinceMs + Math.min(patienceMs, waitMsMax);
      if (hasStalled && isSettled && missing > 0) this.#stalledCount = count;
      if (hasStalled && (isSettled || isComplete)) return attempt;
      if (hasStalled || nowMs() >= endMs) return { ...attempt, completion: STILL_GROWING };
      await sleep(isComplete ? Math.min(settleMs, EFFECTS_POLL_MS) : EFFECTS_POLL_MS);
    }
  }

  async #dequeue(link: Link, op: Invocation, signal: AbortSignal | undefined): Promise<Attempt> {
    const deadlineMs = nowMs() + durationMs(this.#description.wait, DEFAULTS_S.dequeue);
    for (;;) {
      const attempt = await link.attempt(op, { signal, timeoutMs: this.#opTimeoutMs });
      const { type, value, error } = attempt.completion;
      if (type === 'ok' && !this.#acknowledged.delete(value)) this.#early.add(value);
      if (type === 'info') this.#unknownDequeues++;
      if (error === 'unavailable') await sleep(BUSY_PAUSE_MS);
      const isMissing = this.#acknowledged.size > this.#unknownDequeues;
      if (error !== 'empty' || !isMissing || nowMs() >= deadlineMs) return attempt;
      await sleep(DEQUEUE_POLL_MS);
    }
  }
}

export const STILL_GROWING: Completion = {
  type: 'fail',
  error: 'unavailable',
  message: 'effects are still arriving',
};
