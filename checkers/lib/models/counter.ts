/**
 * A counter, initially 0: `add`, `increment` and `decrement` change the total, `read` returns it. If an
 * update returns the new total, as atomic counters do, that result is checked too.
 */

import { plus } from '../exact-sum.ts';
import { isIncrement } from '../increments.ts';
import { formatValue, type Model, type ModelOp, type OpKind, type Role } from './model.ts';

/** An operation's delta, and the resulting total if it returned one. */
interface Change {
  readonly by: number;
  readonly total?: number;
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

/** Sums of fractions depend on the order of the terms, so they are compared with this tolerance. */
const ROUNDING = 1e-9;

function isSameTotal(a: number, b: number): boolean {
  if (Number.isInteger(a) || Number.isInteger(b)) return a === b;
  return Math.abs(a - b) <= ROUNDING * Math.max(1, Math.abs(a));
}

/** A sum that misses an integer only by rounding is that integer. Adding 0 turns -0 into 0. */
function settled(sum: number): number {
  return Math.abs(sum - Math.round(sum)) <= ROUNDING ? Math.round(sum) + 0 : sum;
}

function changeOf(op: ModelOp): Change | undefined {
  const { f, value, output, outcome } = op;
  if (f === 'read' && outcome === 'ok' && output === null) return { by: 0, total: 0 };
  if (f === 'read')
    return outcome !== 'ok' ? { by: 0 } : isNumber(output) ? { by: 0, total: output } : undefined;
  const by = amountOf(f, value);
  if (by === undefined) return undefined;
  // Without an argument, a returned number can only be the total.
  const returnsValue = f === 'add-and-get' || ((value ?? null) === null && isNumber(output));
  if (!returnsValue || outcome !== 'ok') return { by };
  return isNumber(output) ? { by, total: output } : undefined;
}

function amountOf(f: string, value: unknown): number | undefined {
  if (f === 'add' || f === 'add-and-get') return isNumber(value) ? value : undefined;
  if (!isIncrement(f) && f !== 'decrement') return undefined;
  const by = value ?? 1;
  if (!isNumber(by)) return undefined;
  return isIncrement(f) ? by : -by;
}

function kindOf({ by, total }: Change): OpKind {
  if (by === 0) return 'pure';
  return total === undefined ? 'blind' : 'strict';
}

function roleOf(op: ModelOp): Role | undefined {
  const change = changeOf(op);
  if (change?.by === 0 && change.total !== undefined) return { does: 'count', total: change.total };
  return change?.by === 1 && change.total === undefined ? { does: 'increment' } : undefined;
}

export const counter: Model = {
  name: 'counter',
  summary: 'a number that is added to and read; initially 0',
  operations: [
    { f: 'add', takes: 'a number', gives: 'anything', doc: 'Adds the number to the total.' },
    {
      f: 'increment',
      takes: 'null, or a number',
      gives: 'optionally the new total, if the argument is null',
      doc: 'Adds the number, or 1.',
    },
    {
      f: 'decrement',
      takes: 'null, or a number',
      gives: 'optionally the new total, if the argument is null',
      doc: 'Subtracts the number, or 1.',
    },
    { f: 'add-and-get', takes: 'a number', gives: 'the new total', doc: 'Adds the number to the total.' },
    { f: 'read', takes: 'null', gives: 'the total', doc: 'Returns the total.' },
  ],
  init: 0,
  kind(op) {
    const change = changeOf(op);
    return change && kindOf(change);
  },
  step(state, op) {
    const change = changeOf(op);
    if (!change) return undefined;
    // A state is a JSON value, so a total beyond 2^53 is a string of digits.
    const sum = plus(
      typeof state === 'string' && /^-?\d+$/.test(state) ? BigInt(state) : (state as number),
      change.by,
    );
    const next = typeof sum === 'bigint' ? String(sum) : settled(sum);
    return change.total === undefined || isSameTotal(settled(change.total), Number(next)) ? next : undefined;
  },
  effect(op) {
    const change = changeOf(op);
    if (change?.by !== 0) return undefined;
    if (change.total === undefined) return {};
    return Number.isSafeInteger(change.total) ? { needs: change.total } : undefined;
  },
  collection: { discipline: 'counter', role: roleOf },
  describe(op) {
    const change = changeOf(op);
    const described = change?.total === undefined ? '' : ` ${change.total}`;
    if (op.f === 'read')
      return { noun: described === '' ? 'read' : `read of${described}`, did: `read${described}` };
    const by = formatValue(Math.abs(change?.by ?? 0));
    const that = described === '' ? '' : ` that returned${described}`;
    const did = (change?.by ?? 0) < 0 ? `took ${by} away` : `added ${by}`;
    return { noun: `${op.f} of ${by}${that}`, did: described === '' ? did : `${did} and got${described}` };
  },
  describeState: formatValue,
};
