/**
 * A set, initially empty: `add`, `remove` and `contains` act on one element, `read` returns all. A boolean
 * result of `add` or `remove` says whether the set changed. Elements are independent unless the whole set is
 * read.
 */
import { canonicalText, sameValue } from '../canonical.ts';
import {
  type Effect,
  formatValue,
  kindOfEffect,
  type Model,
  type ModelOp,
  type OpKind,
  type Role,
} from './model.ts';

type Members = readonly unknown[];

const OF_ONE: readonly string[] = ['add', 'remove', 'contains'];

function isElement(value: unknown): boolean {
  return value !== null && value !== undefined && typeof value !== 'boolean';
}

/** The effect of a single-element operation on that element's membership. */
function effectOf(op: ModelOp): Effect | undefined {
  if (!OF_ONE.includes(op.f) || !isElement(op.value)) return undefined;
  const returned = op.outcome === 'ok' && typeof op.output === 'boolean' ? op.output : undefined;
  if (op.f === 'contains') {
    if (op.outcome !== 'ok') return {};
    return returned === undefined ? undefined : { needs: returned };
  }
  const after = op.f === 'add';
  if (returned === undefined) return { sets: after };
  return returned ? { needs: !after, sets: after } : { needs: after };
}

function membersOf(output: unknown): Members | undefined {
  return Array.isArray(output) && output.every(isElement) ? sorted(output) : undefined;
}

function sorted(members: Members): Members {
  const byText = new Map(members.map((member) => [canonicalText(member), member]));
  return [...byText.keys()].sort().map((text) => byText.get(text));
}

function kindOf(op: ModelOp): OpKind | undefined {
  if (op.f === 'read') return op.outcome !== 'ok' || membersOf(op.output) ? 'pure' : undefined;
  const effect = effectOf(op);
  return effect && kindOfEffect(effect);
}

function stepOf(state: Members, op: ModelOp): Members | undefined {
  if (op.f === 'read')
    return op.outcome !== 'ok' || sameValue(state, membersOf(op.output)) ? state : undefined;
  const effect = effectOf(op);
  if (!effect) return undefined;
  const has = state.some((member) => sameValue(member, op.value));
  if (effect.needs !== undefined && effect.needs !== has) return undefined;
  if (effect.sets === undefined || effect.sets === has) return state;
  if (effect.sets) return sorted([...state, op.value]);
  return state.filter((member) => !sameValue(member, op.value));
}

function roleOf(op: ModelOp): Role | undefined {
  if (op.f === 'read') {
    const values = op.outcome === 'ok' ? membersOf(op.output) : undefined;
    return values && { does: 'read', values };
  }
  const effect = effectOf(op);
  if (effect?.sets === undefined) {
    return effect?.needs === undefined
      ? undefined
      : { does: effect.needs ? 'find' : 'miss', value: op.value };
  }
  if (effect.sets) return { does: 'insert', value: op.value };
  // A remove that may have found nothing can precede the add; only the search handles that.
  return effect.needs === undefined && op.outcome === 'ok' ? undefined : { does: 'remove', value: op.value };
}

function describe(op: ModelOp) {
  const value = formatValue(op.value);
  const returned = op.outcome === 'ok' && typeof op.output === 'boolean' ? op.output : undefined;
  if (op.f === 'read') {
    const all = op.outcome === 'ok' ? formatValue(membersOf(op.output)) : '';
    return { noun: all === '' ? 'read' : `read of ${all}`, did: all === '' ? 'read' : `read ${all}` };
  }
  if (op.f === 'contains') {
    const word = returned === undefined ? 'looked for' : returned ? 'found' : 'did not find';
    const noun = returned === false ? `contains of ${value}, which returned false,` : `contains of ${value}`;
    return { noun, did: `${word} ${value}` };
  }
  const done = op.f === 'add' ? 'added' : 'removed';
  if (returned !== false) return { noun: `${op.f} of ${value}`, did: `${done} ${value}` };
  const found = op.f === 'add' ? 'there already' : 'not there';
  return { noun: `${op.f} of ${value}, which changed nothing,`, did: `was told that ${value} is ${found}` };
}

/** The model restricted to one element, which is present or absent. */
function memberModel(text: string): Model {
  const meaning = (op: ModelOp): Effect | undefined => {
    if (op.f !== 'read') return effectOf(op);
    if (op.outcome !== 'ok') return {};
    const texts = membersOf(op.output)?.map(canonicalText) ?? [];
    // The read lacks the element, contains only it, or also contains one that no operation touched.
    if (texts.length === 0) return { needs: false };
    return texts.length === 1 && texts[0] === text ? { needs: true } : undefined;
  };
  return {
    ...set,
    init: false,
    kind: kindOf,
    step(state, op) {
      const effect = meaning(op);
      if (!effect || (effect.needs !== undefined && effect.needs !== state)) return undefined;
      return effect.sets === undefined ? state : effect.sets;
    },
    effect: meaning,
    describeState: (state) => `a set ${state ? 'with' : 'without'} ${text}`,
  };
}

export const set: Model = {
  name: 'set',
  summary: 'a set whose elements are added, removed and looked for; initially empty',
  operations: [
    {
      f: 'add',
      takes: 'an element, not null or a boolean',
      gives: 'true if it was absent, false if it was present; other values are ignored',
      doc: 'Adds the element.',
    },
    {
      f: 'remove',
      takes: 'an element',
      gives: 'true if it was present, false if it was absent; other values are ignored',
      doc: 'Removes the element.',
    },
    {
      f: 'contains',
      takes: 'an element',
      gives: 'true or false',
      doc: 'Returns whether the set contains the element.',
    },
    {
      f: 'read',
      takes: 'null',
      gives: 'a list of all elements, in any order',
      doc: 'Returns the whole set.',
    },
  ],
  init: [],
  kind: kindOf,
  step: (state, op) => stepOf(state as Members, op),
  footprint: (op) => (op.f === 'read' ? { from: '' } : { names: [canonicalText(op.value)] }),
  part: (names) => (names.length === 1 ? memberModel(names[0]!) : set),
  collection: { discipline: 'set', role: roleOf },
  describe,
  describeState: formatValue,
};
