/**
 * Shared model of queues and stacks: one operation inserts a value, another removes the next one. They differ
 * only in which value is next. A removal with an unknown result removes the next value, if any.
 */
import { sameValue } from '../canonical.ts';
import {
  type Discipline,
  formatValue,
  isRejection,
  type Model,
  type ModelOp,
  type OpKind,
  type Role,
} from './model.ts';

type State = readonly unknown[];

interface OperationName {
  readonly f: string;
  /** Past-tense verb, e.g. `enqueued`. */
  readonly did: string;
  readonly doc: string;
}

export interface CollectionParts {
  readonly name: string;
  readonly summary: string;
  readonly discipline: Discipline;
  readonly insert: OperationName;
  readonly remove: OperationName;
  isValue(value: unknown): boolean;
  put(state: State, value: unknown): State;
  /** Index of the next value to remove. Called only on a non-empty state. */
  nextAt(state: State): number;
}

export function collectionModel(parts: CollectionParts): Model {
  const { name, summary, discipline, insert, remove } = parts;
  const isValue = (value: unknown) => value !== null && value !== undefined && parts.isValue(value);
  const role = (op: ModelOp): Role | undefined => {
    if (op.f === insert.f) return isValue(op.value) ? { does: 'insert', value: op.value } : undefined;
    if (op.f !== remove.f) return undefined;
    if (op.outcome === 'info') return { does: 'remove-any' };
    if (op.outcome === 'fail' || (op.output ?? null) === null) return { does: 'find-empty' };
    return isValue(op.output) ? { does: 'remove', value: op.output } : undefined;
  };
  return {
    name,
    summary,
    operations: [
      { f: insert.f, takes: 'a value, not null', gives: 'the same', doc: insert.doc },
      { f: remove.f, takes: 'null', gives: 'the value, or null if there is none', doc: remove.doc },
    ],
    init: [],
    kind: (op) => kindOf(role(op)),
    step(state, op) {
      const did = role(op);
      return did && stepOf(parts, state as State, did);
    },
    effect: (op) => (role(op)?.does === 'find-empty' ? { needs: [] } : undefined),
    observesFailure: (op) => op.f === remove.f && isRejection(op),
    collection: { discipline, role },
    describe(op) {
      if (op.f === insert.f) {
        const value = formatValue(op.value);
        return { noun: `${insert.f} of ${value}`, did: `${insert.did} ${value}` };
      }
      const did = role(op);
      if (did?.does === 'find-empty') return { noun: `empty ${remove.f}`, did: 'found nothing' };
      if (did?.does !== 'remove') return { noun: remove.f, did: remove.did };
      return {
        noun: `${remove.f} of ${formatValue(did.value)}`,
        did: `${remove.did} ${formatValue(did.value)}`,
      };
    },
    describeState: formatValue,
  };
}

function kindOf(did: Role | undefined): OpKind | undefined {
  if (did === undefined) return undefined;
  if (did.does === 'find-empty') return 'pure';
  return did.does === 'remove' ? 'strict' : 'blind';
}

function stepOf(parts: CollectionParts, state: State, did: Role): State | undefined {
  if (did.does === 'insert') return parts.put(state, did.value);
  if (did.does === 'find-empty') return state.length === 0 ? state : undefined;
  if (state.length === 0) return did.does === 'remove-any' ? state : undefined;
  const at = parts.nextAt(state);
  if (did.does === 'remove' && !sameValue(state[at], did.value)) return undefined;
  return [...state.slice(0, at), ...state.slice(at + 1)];
}
