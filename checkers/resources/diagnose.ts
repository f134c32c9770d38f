/**
 * Names the anomaly of a record that the engine has found illegal. A name never changes the verdict. It rests
 * on the operations that the diagnosis lists, and a contradiction of no known form gets the plain name.
 */
import { WEAKER_PROMISES, type WeakerPromise } from '../../src/index.ts';
import { sameValue } from '../lib/canonical.ts';
import { NEVER } from '../linearizable/index.ts';
import { decide, isProof, lagTest, type Rules } from './decide.ts';
import type { Diagnosis } from './explain.ts';
import { type Access, earliest, isObservation } from './operations.ts';

export interface Failure {
  readonly accesses: readonly Access[];
  readonly culprit: Access;
  readonly rules: Rules;
  /** The rejected writes of the resource. */
  readonly rejected: readonly Access[];
}

export function diagnose(failure: Failure): Diagnosis {
  const { culprit } = failure;
  return (
    knownForm(failure) ??
    earlierWinners(failure) ?? { type: 'inconsistent-record', form: 'unordered', culprit }
  );
}

function knownForm(failure: Failure): Diagnosis | undefined {
  const { culprit, accesses, rules } = failure;
  if (culprit.kind === 'update') return wrongWinner(failure);
  if (culprit.kind === 'create') return missingRecord(failure);
  if (lagTest(accesses, rules)(culprit)) return unwrittenValue(failure);
  if (culprit.fields === null) return missingRecord(failure);
  return unwrittenValue(failure) ?? returnedRecord(failure) ?? oldValue(failure);
}

/** The write that an observation of this value must have seen. */
export function sourceWrite(writes: readonly Access[], seen: Access, field: string): Access | undefined {
  const mark = (seen.ifMatch ?? seen).fields![field];
  return writes.find((each) => !isObservation(each) && each.op < seen.end && each.fields?.[field] === mark);
}

function unwrittenValue({ culprit, accesses, rejected, rules }: Failure): Diagnosis | undefined {
  const possible = accesses.concat(rules.unresolved);
  const fields = Object.keys(culprit.fields ?? {}).filter((field) => !sourceWrite(possible, culprit, field));
  // Rivals share the mark of a contested field, so the write that fits the most fields is the source.
  const fit = (write: Access): string[] => fields.filter((field) => sourceWrite([write], culprit, field));
  if (fields.length === 0) return undefined;
  const [against] = rejected
    .filter((each) => fit(each).length > 0)
    .sort((a, b) => fit(b).length - fit(a).length);
  if (against === undefined)
    return { type: 'inconsistent-record', form: 'unwritten', culprit, field: fields[0]! };
  return { type: 'rejected-write-applied', form: 'rejected', culprit, against, field: fit(against)[0]! };
}

/** A conditional update without an end was rejected, though a first copy of it may have taken effect. */
function isWinner({ ifMatch, end }: Access): boolean {
  return ifMatch !== undefined && end !== NEVER;
}

function wrongWinner(failure: Failure): Diagnosis | undefined {
  const { culprit, accesses, rules } = failure;
  if (culprit.ifMatch === undefined) return undefined;
  const rival = accesses.find(
    (each) => each !== culprit && isWinner(each) && sameValue(each.ifMatch, culprit.ifMatch),
  );
  if (rival !== undefined) return { type: 'two-if-match-winners', form: 'winners', culprit, against: rival };
  const mayLag = lagTest(accesses, rules);
  for (const field in culprit.ifMatch.fields) {
    const against = successors(failure, field, mayLag).at(-1);
    if (against !== undefined)
      return { type: 'inconsistent-record', form: 'outdated', culprit, against, field };
  }
  return undefined;
}

/**
 * While a delete is in flight, a second winner may have updated nothing, so only a later observation is
 * illegal. The winners are to blame if that observation is legal without their condition.
 */
function earlierWinners({ culprit, accesses, rules }: Failure): Diagnosis | undefined {
  const conditional = accesses.filter((each) => isWinner(each) && each.op < culprit.end);
  for (const first of conditional) {
    const winners = conditional.filter(({ ifMatch }) => sameValue(ifMatch, first.ifMatch));
    if (winners.length < 2 || winners[0] !== first) continue;
    const relaxed = accesses.map((each) => (winners.includes(each) ? { ...each, ifMatch: undefined } : each));
    const decision = decide(relaxed, rules);
    if (
      decision.outcome === 'legal' ||
      (decision.outcome === 'illegal' && decision.culprit.end > culprit.end)
    )
      return { type: 'two-if-match-winners', form: 'winners', culprit: winners[1]!, against: first };
  }
  return undefined;
}

/** The record is absent, or its id is free for another create, although nothing can have deleted it. */
function missingRecord(failure: Failure): Diagnosis | undefined {
  const { culprit, accesses } = failure;
  const isCreate = culprit.kind === 'create';
  const deletes = accesses.filter(({ kind, op }) => kind === 'delete' && op < culprit.end);
  for (const create of accesses.filter((each) => each.kind === 'create' && each !== culprit).reverse()) {
    const against =
      create.end < culprit.op ? create : earliest(accesses.filter((each) => shows(each, create)));
    if (against === undefined || against.end > (isCreate ? culprit.end : culprit.op)) continue;
    if (deletes.some(({ end }) => end > create.op)) continue;
    if (isCreate) {
      // A server that loses a record often frees its id too, so only a sign of life rules out the loss.
      const type = outlives(create, failure) ? 'reused-id' : 'lost-create';
      return { type, form: 'replaced', culprit, against };
    }
    const nextOwner = accesses.find(({ kind, op }) => kind === 'create' && op > create.op);
    const later = laterObservations(failure).find((each) => (nextOwner ? shows(each, create) : each.fields));
    const type = later ? staleType(culprit) : (lagType(failure) ?? 'lost-create');
    return { type, form: 'missing', culprit, against, later };
  }
  return undefined;
}

/** Whether an up-to-date observation after the culprit still shows the record of this create. */
function outlives(create: Access, { culprit, accesses, rules }: Failure): boolean {
  const mayLag = lagTest(accesses, rules);
  return accesses.some((each) => each.op > culprit.end && shows(each, create) && !mayLag(each));
}

function shows(access: Access, write: Access): boolean {
  if (!isObservation(access)) return access === write;
  return Object.keys(access.fields ?? {}).some((field) => sourceWrite([write], access, field));
}

function returnedRecord(failure: Failure): Diagnosis | undefined {
  const { culprit, accesses, rules } = failure;
  const creates = accesses.filter(({ kind, op }) => kind === 'create' && op < culprit.end);
  const create = creates.length === 1 ? creates[0] : creates.find((each) => shows(culprit, each));
  const created = create && earliest(accesses.filter((each) => shows(each, create)));
  if (created === undefined) return undefined;
  const mayLag = lagTest(accesses, rules);
  const absences = accesses.filter(
    (each) => each.fields === null && each.op > created.end && each.end < culprit.op && !mayLag(each),
  );
  const deletion = absences.findLast(({ kind }) => kind === 'delete');
  const against = deletion ?? absences.at(-1);
  if (against === undefined) return undefined;
  // Without an acknowledged delete, the observation of the absence may be the wrong one.
  if (deletion === undefined)
    return {
      type: staleType(against.kind === 'list' ? against : culprit),
      form: 'returned',
      culprit,
      against,
    };
  const later = laterObservations(failure).find(({ fields }) => fields === null);
  const isDeletedAgain = accesses.some(({ kind, end }) => kind === 'delete' && end > culprit.op);
  if (culprit.kind === 'list' && later !== undefined && !isDeletedAgain)
    return { type: 'list-disagrees', form: 'returned', culprit, against, later };
  return { type: 'deleted-record-returns', form: 'returned', culprit, against };
}

/** The accesses that had replaced the culprit's value of a field, or seen it replaced, before it began. */
function successors({ culprit, accesses }: Failure, field: string, mayLag: (a: Access) => boolean): Access[] {
  const writer = sourceWrite(accesses, culprit, field);
  if (writer === undefined) return [];
  const mark = writer.fields![field];
  const writtenBy = earliest(accesses.filter(({ fields }) => fields?.[field] === mark))?.end ?? NEVER;
  return accesses.filter(
    (each) =>
      (each.fields?.[field] ?? mark) !== mark &&
      each.op > writtenBy &&
      each.end < culprit.op &&
      !mayLag(each),
  );
}

function oldValue(failure: Failure): Diagnosis | undefined {
  const { culprit, accesses, rules } = failure;
  const mayLag = lagTest(accesses, rules);
  const afterwards = laterObservations(failure);
  const candidates = Object.keys(culprit.fields!).flatMap((field) => {
    const newer = successors(failure, field, mayLag);
    const against = newer.findLast(({ kind }) => kind === 'update') ?? newer.at(-1);
    return against === undefined ? [] : [{ field, against }];
  });
  // Under `last-writer-wins`, one field may have been overwritten legally and another one lost.
  const found =
    candidates.find(({ field, against }) =>
      isProof([sourceWrite(accesses, culprit, field)!, against, culprit], accesses, rules),
    ) ?? candidates[0];
  if (found === undefined) return undefined;
  const { field, against } = found;
  const later = afterwards.find(({ fields }) => fields?.[field] === against.fields![field]);
  if (later !== undefined) return { type: staleType(culprit), form: 'old', culprit, against, field, later };
  const type = isLegalWith(failure, ['last-writer-wins'])
    ? 'lost-update'
    : (lagType(failure) ?? 'lost-update');
  return { type, form: 'old', culprit, against, field };
}

/** The final observations are of one state, so their order does not matter. */
function laterObservations({ accesses, culprit }: Failure): Access[] {
  return accesses.filter(
    (each) =>
      isObservation(each) && each !== culprit && (each.op > culprit.op || (culprit.isFinal && each.isFinal)),
  );
}

function staleType({ kind }: Access): Diagnosis['type'] {
  return kind === 'list' ? 'list-disagrees' : 'stale-read';
}

/** Nothing proves a loss if the record was right in the end, and lag explains all that came before. */
function lagType(failure: Failure): Diagnosis['type'] | undefined {
  if (!failure.accesses.some(({ isFinal }) => isFinal)) return undefined;
  if (isLegalWith(failure, ['lagging-lists'])) return 'list-disagrees';
  return isLegalWith(failure, ['stale-reads']) ? 'stale-read' : undefined;
}

function isLegalWith({ accesses, rules }: Failure, more: readonly WeakerPromise[]): boolean {
  if (more.every((promise) => rules.accept.includes(promise))) return false;
  return decide(accesses, { ...rules, accept: [...rules.accept, ...more] }).outcome === 'legal';
}

/** The promises that are about each type. Another one might hide the anomaly, but only by accident. */
const REMEDIES: Partial<Record<Diagnosis['type'], readonly WeakerPromise[]>> = {
  'lost-update': ['last-writer-wins'],
  'stale-read': ['stale-reads', 'last-writer-wins'],
  'list-disagrees': ['lagging-lists', 'stale-reads', 'last-writer-wins'],
  'deleted-record-returns': WEAKER_PROMISES,
  'inconsistent-record': WEAKER_PROMISES,
};

/**
 * Lag would excuse even a lasting loss in a run without final observations, such as a shrunk one, but not in
 * the user's next run. The last read and the last list of the record therefore stand in for the final ones.
 */
function withFinalObservations({ accesses, rules }: Failure): Access[] {
  const mayLag = lagTest(accesses, rules);
  const standIns = ['read', 'list'].map((kind) => {
    const observations = accesses.filter((each) => each.kind === kind && !mayLag(each));
    return observations.some(({ isFinal }) => isFinal) ? undefined : observations.at(-1);
  });
  return accesses.map((each) => (standIns.includes(each) ? { ...each, isFinal: true } : each));
}

/** One further promise, or else two, under which the whole history of the record is legal. */
export function remedy(found: Failure, { type }: Diagnosis): WeakerPromise[] | undefined {
  const failure: Failure = { ...found, accesses: withFinalObservations(found) };
  const open = WEAKER_PROMISES.filter((promise) => !failure.rules.accept.includes(promise));
  const singles = (REMEDIES[type] ?? [])
    .filter((promise) => open.includes(promise))
    .map((promise) => [promise]);
  const single = singles.find((more) => isLegalWith(failure, more));
  if (single !== undefined || singles.length === 0) return single;
  // A second promise is for another anomaly of the record, so the first must get past this one.
  const { accesses, culprit, rules } = failure;
  return singles
    .filter((more) => {
      const decision = decide(accesses, { ...rules, accept: [...rules.accept, ...more] });
      return decision.outcome === 'illegal' && decision.culprit.end > culprit.end;
    })
    .flatMap((first) => open.filter((second) => second !== first[0]).map((second) => [...first, second]))
    .find((more) => isLegalWith(failure, more));
}
