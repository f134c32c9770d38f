/** The values that an operation could have found in a register, by trying every order of the operations. */
import { isEqual } from './claims/claim.ts';
import type { PlainOp } from './plain-ops.ts';

/** The search takes time exponential in the number of operations. */
const OPS_MAX = 16;

/** A rejected `cas` has seen that the register held another value than the one that it needs. */
function isRejected({ f, outcome, error }: PlainOp): boolean {
  return f === 'cas' && outcome === 'fail' && error === 'precondition-failed';
}

/** For the history up to the response of `last`. Undefined unless that is a short history of a register. */
export function findableValues(last: PlainOp, onKey: readonly PlainOp[]): unknown[] | undefined {
  const isDone = (op: PlainOp): boolean => (op.outcome === 'ok' || isRejected(op)) && op.end <= last.end;
  const ops = onKey.filter(
    (op) => op.index < last.end && (isDone(op) || (op.outcome !== 'fail' && op.f !== 'read')),
  );
  if (ops.length > OPS_MAX || !ops.every(({ f }) => ['read', 'write', 'cas'].includes(f))) return undefined;
  const [values, visited] = [new Map<string, unknown>(), new Set<string>()];
  /** `found` is empty until `last` has its place in the order. */
  function extend(left: readonly PlainOp[], state: unknown, found: readonly unknown[]): void {
    const position = JSON.stringify([left.map(({ index }) => index), state, found]);
    if (visited.has(position)) return;
    visited.add(position);
    if (found.length > 0 && !left.some(isDone)) values.set(JSON.stringify(found), found[0]);
    for (const op of left) {
      if (left.some((other) => isDone(other) && other.end < op.index)) continue;
      const [needs, sets] =
        op.f === 'cas' ? (op.value as unknown[]) : op.f === 'read' ? [op.output, state] : [state, op.value];
      const others = left.filter((other) => other !== op);
      const next = isRejected(op) ? state : sets;
      if (op === last) extend(others, next, [state]);
      else if (isEqual(needs ?? null, state) !== isRejected(op)) extend(others, next, found);
    }
  }
  extend(ops, null, []);
  return [...values.values()];
}
