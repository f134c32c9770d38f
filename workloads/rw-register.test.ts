import { describe, expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import workload from './rw-register.ts';
import { checkHistory, type Responder, runAgainst } from './testing/run-workload.ts';

type Micro = readonly [f: 'r' | 'w', key: number, value: number | null];
type Values = Map<number, number>;

function carriedOut(txn: readonly Micro[], values: Values): Micro[] {
  return txn.map(([f, key, value]): Micro => {
    if (f === 'r') return ['r', key, values.get(key) ?? null];
    values.set(key, value!);
    return [f, key, value];
  });
}

function microsOf({ value }: Invocation): readonly Micro[] {
  return value as readonly Micro[];
}

function completed(value: readonly Micro[]): Completion {
  return { type: 'ok', value };
}

function correct(): Responder {
  const values: Values = new Map();
  return (op) => completed(carriedOut(microsOf(op), values));
}

/** Read-only transactions see a stale snapshot. */
function lagging(txns: number): Responder {
  const states: Values[] = [new Map()];
  return (op) => {
    const isRead = microsOf(op).every(([f]) => f === 'r');
    const state = new Map(states.at(isRead ? -Math.min(txns, states.length) : -1)!);
    const respond = carriedOut(microsOf(op), state);
    if (!isRead) states.push(state);
    return completed(respond);
  };
}

/** Every so often a transaction works on a state that lacks the writes of the last one. */
function losing(): Responder {
  let [before, now]: [Values, Values] = [new Map(), new Map()];
  let count = 0;
  return (op) => {
    const next = new Map(count++ % 50 === 49 ? before : now);
    const respond = carriedOut(microsOf(op), next);
    before = now;
    now = next;
    return completed(respond);
  };
}

/** A transaction reads its second key from before the last executed transaction. */
function torn(): Responder {
  let before: Values = new Map();
  const now: Values = new Map();
  return (op) => {
    const old = before;
    before = new Map(now);
    const [first] = microsOf(op);
    const respond = carriedOut(microsOf(op), now);
    const isRead = microsOf(op).every(([f]) => f === 'r');
    const isOld = ([, key]: Micro) => isRead && key !== first![1];
    return completed(
      respond.map((micro) => (isOld(micro) ? ['r', micro[1], old.get(micro[1]) ?? null] : micro)),
    );
  };
}

describe('workload rw-register', () => {
  it('passes a store that executes transactions serially', () => {
    expect(checkHistory(workload, runAgainst(workload, correct())).valid).toBe(true);
  });

  it('generates writes that follow reads, with unique values', () => {
    const written = new Set<string>();
    for (const { type, value } of runAgainst(workload, correct())) {
      if (type !== 'invoke') continue;
      const micros = value as readonly Micro[];
      for (const [i, [f, key, each]] of micros.entries()) {
        if (f === 'r') continue;
        expect(micros[i - 1]).toEqual(['r', key, null]);
        expect(written).not.toContain(`${key} ${each}`);
        written.add(`${key} ${each}`);
      }
    }
    expect(written.size).toBeGreaterThan(500);
  });

  const faulty: readonly (readonly [string, () => Responder, RegExp])[] = [
    ['replicas that lag', () => lagging(3), /^G-single-item-(process|realtime)$/],
    ['updates that get lost', losing, /^lost-update$/],
    ['reads of two states', torn, /^G-single-item$/],
  ];
  it.each(faulty)('finds %s', (_, respond, type) => {
    const { valid, results } = checkHistory(workload, runAgainst(workload, respond()));
    expect(valid).toBe(false);
    const types = results['rw-register']!.anomalies.map((each) => each.type);
    expect(
      types.some((each) => type.test(each)),
      String(types),
    ).toBe(true);
  });
});
