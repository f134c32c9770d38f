/** Decides with the linearizability engine whether the accesses of one id keep what the resource promises. */
import type { WeakerPromise } from '../../src/index.ts';
import { NEVER, problemOf, Semantics, search } from '../linearizable/index.ts';
import { ACCESSES_MAX, RowCodes, recordModel } from './model.ts';
import { type Access, earliest, isObservation } from './operations.ts';
import { hasObviousOrder } from './shortcuts.ts';

export interface Rules {
  readonly accept: readonly WeakerPromise[];
  readonly hasUpsert: boolean;
  /** The indeterminate creates that may have got any free id. */
  readonly unresolved: readonly Access[];
  /** The search steps that remain. Each search takes at most half, so a hard record leaves some to others. */
  readonly budget: { steps: number };
}

export type Decision =
  | { readonly outcome: 'legal' | 'unknown' }
  /** No order of the operations gets past the completion of `culprit`. */
  | { readonly outcome: 'illegal'; readonly culprit: Access };

interface RecordCall {
  call: number;
  ret: number;
  readonly cls: number;
  /** The access whose completion is the deadline of the call. */
  readonly due: Access;
}

/**
 * The updates that may write back an old copy of the record: none, those that certainly took effect, or all.
 * `all` is exponential in the other updates. `loose` lets those write back anything, which is cheap and
 * allows too much, so it can only refute.
 */
type WriteBacks = 'none' | 'certain' | 'all' | 'loose';

/** Whether lists, and perhaps reads too, may show an earlier state. */
export function allowsLag(accept: readonly WeakerPromise[]): boolean {
  return accept.includes('lagging-lists') || accept.includes('stale-reads');
}

/** Returns a test for the observations that may show any earlier state. */
export function lagTest(accesses: readonly Access[], { accept }: Rules): (access: Access) => boolean {
  const readsLag = accept.includes('stale-reads');
  const listsLag = allowsLag(accept);
  const finalRead = readsLag && accesses.findLast(({ kind, isFinal }) => kind === 'read' && isFinal);
  return (access) =>
    access.kind === 'list'
      ? listsLag && !access.isFinal
      : readsLag && isObservation(access) && access !== finalRead;
}

/** The first search omits the rare and costly explanations, so most records need no other. */
export function decide(accesses: readonly Access[], rules: Rules): Decision {
  const mayWriteBack = rules.accept.includes('last-writer-wins');
  // The guess takes an update of a deleted record for a no-op.
  const mayUpsert = rules.hasUpsert && accesses.some(({ kind }) => kind === 'delete');
  if (!mayUpsert && hasObviousOrder(accesses, lagTest(accesses, rules), mayWriteBack))
    return { outcome: 'legal' };
  const writeBacks = mayWriteBack ? 'certain' : 'none';
  const first = searchOrder(accesses, rules, writeBacks);
  if (first.outcome === 'legal') return first;
  const isIdFree = rules.accept.includes('reused-ids') || !accesses.some(({ kind }) => kind === 'create');
  const all = isIdFree ? accesses.concat(rules.unresolved) : accesses;
  if (!mayWriteBack || !accesses.some(({ kind, end }) => kind === 'update' && end === NEVER))
    return all.length === accesses.length ? first : searchOrder(all, rules, writeBacks);
  const loose = searchOrder(all, rules, 'loose');
  return loose.outcome === 'illegal' ? loose : searchOrder(all, rules, 'all');
}

function searchOrder(accesses: readonly Access[], rules: Rules, writeBacks: WriteBacks): Decision {
  if (accesses.length > ACCESSES_MAX) return { outcome: 'unknown' };
  const codes = new RowCodes(accesses);
  const semantics = new Semantics(recordModel(codes.width, rules.hasUpsert));
  const mayLag = lagTest(accesses, rules);
  const calls: RecordCall[] = [];
  for (const [i, access] of accesses.entries()) {
    const { kind, fields, ifMatch } = access;
    const due = (kind === 'update' && access.end === NEVER && firstSighting(access, accesses)) || access;
    const add = (f: string, output: string | null, until: Access = due): void => {
      const cls = semantics.classOf({ f, value: codes.encode(fields), output, outcome: 'ok' })!;
      calls.push({ call: mayLag(access) ? -1 : access.op, ret: until.end, cls, due: until });
    };
    if (kind !== 'update' || ifMatch !== undefined || writeBacks === 'none')
      add(isObservation(access) ? 'observe' : kind, codes.encode(ifMatch?.fields));
    else if (due.end !== NEVER || writeBacks === 'all') {
      add('load', String.fromCharCode(i));
      add('store', String.fromCharCode(i));
    } else add(writeBacks === 'loose' ? 'store-any' : 'update', null);
    // Two adjacent copies of an update have the effect of one, so the second copy need not be optional.
    // If nothing shows an indeterminate update, its second copy explains nothing either.
    if (kind === 'update' && access.mayRepeat && due.end !== NEVER) add('update', null, access);
  }
  renumber(calls);
  const problem = problemOf(semantics, calls);
  const { outcome, steps, furthest } = search(problem, { stepsMax: rules.budget.steps / 2 });
  rules.budget.steps -= steps;
  if (outcome !== 'illegal') return { outcome };
  return { outcome, culprit: (problem.calls[~problem.events[furthest]!] as RecordCall).due };
}

/** An indeterminate write has taken effect once an observation shows a mark that only it wrote. */
function firstSighting(write: Access, accesses: readonly Access[]): Access | undefined {
  const sightings = Object.entries(write.fields!).flatMap(([field, mark]) => {
    const others = accesses.filter((other) => other !== write && other.fields?.[field] === mark);
    return others.every(isObservation) ? others : [];
  });
  return earliest(sightings.filter(({ end }) => end > write.op));
}

/** The engine needs the calls in order, and a position of its own for each invocation and each return. */
function renumber(calls: RecordCall[]): void {
  calls.sort((a, b) => a.call - b.call);
  const returning = calls.filter(({ ret }) => ret !== NEVER).sort((a, b) => a.ret - b.ret);
  let [position, next] = [0, 0];
  for (const call of calls) {
    while (next < returning.length && returning[next]!.ret < call.call) returning[next++]!.ret = position++;
    call.call = position++;
  }
  while (next < returning.length) returning[next++]!.ret = position++;
}

/** Whether `kept` are contradictory, whichever of the other writes took effect. */
export function isProof(kept: readonly Access[], accesses: readonly Access[], rules: Rules): boolean {
  const chosen = new Set(kept);
  const mayLag = lagTest(accesses, rules);
  const weakened = accesses.flatMap((access): Access[] => {
    if (chosen.has(access)) return [mayLag(access) ? { ...access, isFinal: false } : access];
    return isObservation(access) ? [] : [{ ...access, end: NEVER }];
  });
  return decide(weakened, rules).outcome === 'illegal';
}

/** Adds to `pinned` as few of the contradictory `accesses` as a proof needs. */
export function smallProof(pinned: readonly Access[], accesses: readonly Access[], rules: Rules): Access[] {
  let others = accesses.filter((access) => access.end !== NEVER && !pinned.includes(access));
  for (let size = others.length; size > 0; size >>= 1)
    for (let until = others.length; until > 0 && rules.budget.steps > 0; until -= size) {
      const fewer = others.filter((_, i) => i < until - size || i >= until);
      if (isProof([...pinned, ...fewer], accesses, rules)) others = fewer;
    }
  return [...pinned, ...others];
}
