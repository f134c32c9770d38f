/**
 * Fuzzes the hold intervals against a replay up to each event that counts the definite holders, and the token
 * tracking against a comparison of all pairs of tokens.
 */
import type { History, Op } from '../../../src/index.ts';
import { fuzzer } from '../../testing/fuzzer.ts';
import { contextOf } from '../../testing/history.ts';
import { onlyOps } from '../../testing/witness.ts';
import { mutualExclusion } from '../index.ts';
import { type LockKind, lockHistory, randomLocks } from './random-locks.ts';

interface Held {
  readonly acquire: Op;
  /** Time of the latest acquire. */
  grantedNs: number;
  token: unknown;
  depth: number;
}

interface Replayed {
  /** The definite holders at the last event. */
  readonly held: readonly Held[];
  /** Invocations of acquires that re-entered a hold and received one of its tokens. */
  readonly again: ReadonlySet<number>;
}

/** What is certain at the event with this index. */
function replay(history: History, until: number, { reentrant, leaseMs = Infinity }: LockKind): Replayed {
  let held: Held[] = [];
  const again = new Set<number>();
  const leaseNs = leaseMs * 1e6;
  for (const op of [...history].slice(0, until + 1)) {
    const own = held.filter(({ acquire }) => acquire.process === op.process && acquire.key === op.key);
    if (op.type === 'ok' && op.f === 'acquire') {
      const acquire = history.op(history.pairOf(op.index));
      const entered = own.findLast(({ grantedNs }) => acquire.timeNs <= grantedNs + leaseNs);
      const hold = { acquire, grantedNs: op.timeNs, token: op.value, depth: 1 };
      if (reentrant && entered?.token === op.value) again.add(acquire.index);
      if (reentrant && entered !== undefined && entered.depth > 0) {
        entered.depth++;
        entered.grantedNs = op.timeNs;
        entered.token = op.value;
      } else held = [...held.filter((each) => !reentrant || !own.includes(each)), hold];
    }
    if (op.type === 'invoke' && op.f === 'release') {
      const named = (each: Held) => !reentrant && op.value !== null && each.token === op.value;
      const others = held.filter(({ acquire }) => acquire.key === op.key);
      const hold = [own.at(-1)].find((each) => each && named(each)) ?? others.findLast(named) ?? own.at(-1);
      const completion = history.outcomeOf(op.index) === 'fail' ? history.op(history.pairOf(op.index)) : op;
      if (hold !== undefined && completion.error !== 'unavailable') {
        hold.depth = completion.type === 'fail' ? 0 : hold.depth - 1;
        // Only a failed release leaves it unknown whether a reentrant lock is still held.
        const isOver = hold.depth <= 0 && !(reentrant && completion.type === 'fail');
        if (isOver) held = held.filter((each) => each !== hold);
      }
    }
    const isLost = op.type === 'invoke' && history.outcomeOf(op.index) === 'info';
    if (isLost) held = held.filter(({ acquire }) => acquire.process !== op.process);
  }
  const nowNs = history.timeNsAt(until);
  const isCertain = ({ acquire, depth }: Held) => depth > 0 && nowNs < acquire.timeNs + leaseNs;
  return { held: held.filter(isCertain), again };
}

interface Stamp {
  readonly op: Op;
  readonly end: number;
  readonly token: number;
}

/** Acquires that got a new token, and effects that were accepted. */
function stampsOf(history: History, again: ReadonlySet<number>) {
  const ok = [...history].filter(({ type, index }) => type === 'invoke' && history.outcomeOf(index) === 'ok');
  const stamps = ok.flatMap((op): Stamp[] => {
    const end = history.pairOf(op.index);
    const value = op.f === 'acquire' ? history.valueAt(end) : (op.value as { token: number } | null)?.token;
    return typeof value === 'number' && op.f !== 'release' ? [{ op, end, token: value }] : [];
  });
  return {
    acquires: stamps.filter(({ op }) => op.f === 'acquire' && !again.has(op.index)),
    effects: stamps.filter(({ op }) => op.f === 'effect'),
  };
}

function definition(history: History, kind: LockKind, realtime: boolean) {
  const found = new Set<string>();
  let isChecked = false;
  /** Holds that started when all permits were taken. */
  let overlaps = 0;
  for (let i = 0; i < history.length && realtime; i++) {
    const { held } = replay(history, i, kind);
    isChecked ||= held.length > 0;
    for (const key of new Set(held.map(({ acquire }) => acquire.key))) {
      const own = held.filter(({ acquire }) => acquire.key === key);
      if (own.length <= kind.permits) continue;
      found.add('too-many-holders');
      if (own.some(({ acquire }) => history.pairOf(acquire.index) === i)) overlaps++;
    }
  }
  const { again } = replay(history, history.length - 1, kind);
  const { acquires, effects } = stampsOf(history, again);
  const precedes = (a: Stamp, b: Stamp) =>
    a.op.key === b.op.key && a.end < b.op.index && (realtime || a.op.process === b.op.process);
  const isSecond = (b: Stamp) =>
    acquires.some((a) => a.op.key === b.op.key && a.end < b.end && a.token === b.token);
  const isInverted = (list: readonly Stamp[]) => (b: Stamp) =>
    list.some((a) => precedes(a, b) && a.token > b.token);
  if (acquires.some(isSecond)) found.add('duplicate-token');
  if (acquires.filter((b) => !isSecond(b)).some(isInverted(acquires))) found.add('token-not-increasing');
  if (effects.some(isInverted(effects))) found.add('stale-token-accepted');
  isChecked ||= acquires.length + effects.length > 0;
  const counts = ({ type, f }: Op) => f === 'acquire' && (type === 'ok' || type === 'fail');
  const hasPair = [...history].filter(counts).length + effects.length > 1;
  return {
    found: [...found].sort(),
    crowds: overlaps,
    verdict: !isChecked || !hasPair ? 'unknown' : found.size === 0,
  };
}

function disagreementOn(history: History, kind: LockKind, realtime: boolean): string | undefined {
  const checker = mutualExclusion(kind);
  const context = contextOf({ realtime });
  const { valid, anomalies } = checker.check(history, context);
  const { found, crowds: overlaps, verdict } = definition(history, kind, realtime);
  if (valid !== verdict) return `${valid}, and the definition says ${verdict}`;
  const types = [...new Set(anomalies.map(({ type }) => type))].sort();
  if (types.join() !== found.join()) return `${types}, and the definition says ${found}`;
  const overlapCount = anomalies.filter(({ type }) => type === 'too-many-holders').length;
  if (overlapCount !== overlaps) return `${overlapCount} crowds, and the definition says ${overlaps}`;
  // For a reentrant lock, a witness would also need the release between the holder's two acquires.
  if (kind.reentrant) return undefined;
  for (const { type, ops } of anomalies) {
    const alone = checker.check(onlyOps(history, ops), context).anomalies.map((anomaly) => anomaly.type);
    if (!alone.includes(type)) return `the operations ${ops} alone are no ${type}`;
  }
  return undefined;
}

export default fuzzer({
  name: 'mutual-exclusion',
  about: 'intervals of certain holds and largest tokens, against a replay at every event and every pair',
  cases: randomLocks,
  history: (sample) => lockHistory(sample),
  disagreement(sample) {
    const history = lockHistory(sample);
    for (const realtime of sample.correct ? [true, false] : []) {
      if (definition(history, sample.kind, realtime).verdict === false) return 'a correct lock is wrong';
    }
    return disagreementOn(history, sample.kind, true) ?? disagreementOn(history, sample.kind, false);
  },
});
