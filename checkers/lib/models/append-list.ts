/** An append-only list, initially empty: `append` adds a value at the end, `read` returns the whole list. */
import { canonicalText } from '../canonical.ts';
import { formatValue, type Model, type ModelOp, type OpKind, type Role } from './model.ts';

function kindOf(op: ModelOp): OpKind | undefined {
  if (op.f === 'append') return 'blind';
  if (op.f !== 'read') return undefined;
  return op.outcome !== 'ok' || listOf(op.output) ? 'pure' : undefined;
}

/** A read that returns nothing counts as the empty list. */
function listOf(output: unknown): readonly unknown[] | undefined {
  if (output === null || output === undefined) return [];
  return Array.isArray(output) ? output : undefined;
}

function roleOf(op: ModelOp): Role | undefined {
  if (op.f === 'append') return { does: 'insert', value: op.value ?? null };
  return op.outcome === 'ok' ? { does: 'read', values: listOf(op.output) ?? [] } : undefined;
}

export const appendList: Model = {
  name: 'append-list',
  summary: 'a list that is appended to and read as a whole; initially empty',
  operations: [
    { f: 'append', takes: 'any value', gives: 'the same', doc: 'Appends the value.' },
    { f: 'read', takes: 'null', gives: 'the whole list', doc: 'Returns all values, oldest first.' },
  ],
  init: [],
  kind: kindOf,
  step(state, op) {
    const list = state as readonly unknown[];
    if (op.f === 'append') return [...list, op.value ?? null];
    if (op.outcome !== 'ok') return state;
    return canonicalText(list) === canonicalText(listOf(op.output)) ? state : undefined;
  },
  effect(op) {
    if (op.f !== 'read') return undefined;
    return op.outcome === 'ok' ? { needs: listOf(op.output) ?? [] } : {};
  },
  // Terminate each value with a comma, so that 1 is not a prefix of 12.
  growthText: (state) => (state as readonly unknown[]).map((value) => `${canonicalText(value)},`).join(''),
  collection: { discipline: 'list', role: roleOf },
  describe(op) {
    if (op.f === 'append')
      return { noun: `append of ${formatValue(op.value)}`, did: `appended ${formatValue(op.value)}` };
    if (op.outcome !== 'ok') return { noun: 'read', did: 'read' };
    const list = formatValue(listOf(op.output));
    return { noun: `read of ${list}`, did: `read ${list}` };
  },
  describeState: formatValue,
};
