/** Checks one resource: each id by itself, and then the rules that span several ids. */
import type { ResourceShape } from '../../src/index.ts';
import { NEVER } from '../linearizable/index.ts';
import { decide, lagTest, type Rules, smallProof } from './decide.ts';
import { diagnose, type Failure, remedy, sourceWrite } from './diagnose.ts';
import type { Diagnosis, Finding } from './explain.ts';
import { type Access, isObservation, type Operations } from './operations.ts';
import { type RecordHistory, Records } from './records.ts';
import { UniqueValues } from './unique-values.ts';

export type Resource = Pick<ResourceShape, 'name' | 'accept' | 'hasUpsert' | 'uniqueFields'>;

export interface ResourceResult {
  readonly findings: Finding[];
  readonly records: number;
  /** The records that an observation had to show up to date, after they were known to exist. */
  examined: number;
  undecided: number;
}

/** Explanations have a budget of their own, so that they cannot change a verdict. */
export type Budgets = Readonly<Record<'verdict' | 'explanation', Rules['budget']>>;

/** The steps for the diagnosis of one record, and again for its witness. */
const EXPLANATION_STEPS_MAX = 200_000;

export function checkResource(resource: Resource, operations: Operations, budgets: Budgets): ResourceResult {
  const { accept, hasUpsert, uniqueFields } = resource;
  const records = new Records(operations);
  const rules: Rules = { accept, hasUpsert, unresolved: records.unresolved, budget: budgets.verdict };
  const creates = [...records.creations.values()]
    .map(({ first }) => first)
    .concat(operations.rejected.filter(({ kind, key }) => kind === 'create' && !records.creations.has(key)));
  const uniques = [...new Set([...uniqueFields, ...operations.contestedFields])].map(
    (field) => new UniqueValues(field, creates),
  );
  const findings = duplicateCreates(records);
  const result: ResourceResult = { findings, records: records.byId.size, examined: 0, undecided: 0 };
  for (const record of records.byId.values()) {
    const accesses = records.accesses(record);
    const mayLag = lagTest(accesses, rules);
    const decision = decide(accesses, rules);
    let illegal: Finding | undefined;
    if (isExamined(accesses, mayLag)) result.examined++;
    if (decision.outcome === 'unknown') result.undecided++;
    if (decision.outcome === 'illegal') {
      const steps = Math.min(EXPLANATION_STEPS_MAX, budgets.explanation.steps);
      const own: Rules = { ...rules, budget: { steps } };
      const failure = { accesses, culprit: decision.culprit, rules: own, rejected: operations.rejected };
      illegal = illegalRecord(record, records, failure);
      findings.push(illegal);
      budgets.explanation.steps -= steps - own.budget.steps;
    }
    if (record.owners.length > 1 && !accept.includes('reused-ids') && illegal?.type !== 'reused-id')
      findings.push(reusedId(record, accesses, decision.outcome === 'legal' ? [] : illegal?.remedy));
    const repeated = repeatedEntry(record, records, accesses, mayLag);
    if (repeated !== undefined) findings.push(repeated);
    // A lost record frees its unique values, and the copy of a duplicated one has no rival.
    const isSound = decision.outcome === 'legal' || illegal?.remedy !== undefined;
    const mayWriteBack = [...accept, ...(illegal?.remedy ?? [])].includes('last-writer-wins');
    if (isSound && record.owners.every(({ proofs }) => proofs.length === 1))
      for (const unique of uniques)
        findings.push(...unique.add(record.id, accesses, { mayLag, mayWriteBack }));
  }
  return result;
}

function isExamined(accesses: readonly Access[], mayLag: (access: Access) => boolean): boolean {
  const last = accesses.findLast((access) => isObservation(access) && !mayLag(access));
  return last !== undefined && accesses.some(({ fields, end }) => fields !== null && end < last.op);
}

function illegalRecord(record: RecordHistory, records: Records, failure: Failure): Finding {
  const { accesses, culprit, rules } = failure;
  const diagnosis = diagnose(failure);
  const { type, against = culprit } = diagnosis;
  const possible = accesses.concat(rules.unresolved);
  const withSources = (chosen: readonly Access[]): Access[] => {
    const sources = chosen.flatMap((access) => {
      const seen = isObservation(access) ? access.fields : access.ifMatch?.fields;
      return Object.keys(seen ?? {}).flatMap((field) => sourceWrite(possible, access, field) ?? []);
    });
    return [...new Set([...chosen, ...sources])];
  };
  const support = (): Access[] => {
    const create = accesses.findLast(({ kind, op }) => kind === 'create' && op <= against.op) ?? culprit;
    const own: Rules = { ...rules, budget: { steps: EXPLANATION_STEPS_MAX } };
    const proof = smallProof(withSources([create, against, diagnosis.culprit, culprit]), accesses, own);
    const race = diagnosis.form === 'unwritten' ? deleteRace(accesses, culprit) : [];
    const chosen = withSources([...proof, ...race, diagnosis.later ?? culprit]);
    return [...new Set([...chosen, ...chosen.flatMap((each) => records.addressOf(each) ?? [])])];
  };
  const failedDeletes = (type === 'lost-create' ? records.operations.rejected : [])
    .filter(({ kind, op }) => kind === 'delete' && op > against.op && op < culprit.end && op !== culprit.op)
    .filter(({ key }) => records.addressedBy(key).includes(record))
    .map(({ op }) => op)
    .slice(-1);
  const promises = remedy(failure, diagnosis);
  return {
    ...diagnosis,
    id: record.id,
    remedy: promises,
    support,
    failedDeletes,
    overwriter: promises?.includes('last-writer-wins') ? overwriter(accesses, diagnosis) : undefined,
    uncut: uncutList(records.operations, diagnosis),
  };
}

/**
 * An update that overlaps a delete may bring the record back with only the updated fields. A read of that
 * record is illegal without the delete too, but a witness without it would blame the update alone.
 */
function deleteRace(accesses: readonly Access[], culprit: Access): Access[] {
  const earlier = accesses.filter(({ op }) => op < culprit.end);
  const deletion = earlier.findLast(({ kind, end }) => kind === 'delete' && end !== NEVER);
  if (deletion === undefined) return [];
  const update = earlier.findLast(
    ({ kind, op, end }) => kind === 'update' && op < deletion.end && end > deletion.op,
  );
  return update === undefined ? [deletion] : [deletion, update];
}

function overwriter(accesses: readonly Access[], { against, field = '' }: Diagnosis): Access | undefined {
  if (against === undefined) return undefined;
  return accesses
    .filter((each) => each !== against && each.op < against.end && each.end > against.op)
    .findLast(({ kind, ifMatch, fields }) => kind === 'update' && !ifMatch && !Object.hasOwn(fields!, field));
}

function uncutList({ lists, longestList }: Operations, { culprit, against }: Diagnosis): Finding['uncut'] {
  const absence = [culprit, against].find((each) => each?.kind === 'list' && each.fields === null);
  const list = absence && lists.find(({ op }) => op === absence.op);
  return list?.possibleLimit === undefined ? undefined : { list, longer: longestList! };
}

function duplicateCreates({ creations, operations }: Records): Finding[] {
  return [...creations.values()]
    .filter(({ proofs }) => proofs.length > 1)
    .map(({ first, proofs: [original, copy] }) => ({
      type: 'duplicate-create',
      form: 'copied',
      id: copy!.id,
      otherId: original!.id,
      culprit: copy!.access,
      against: original!.access,
      support: () => operations.accesses.filter(({ kind, key }) => kind === 'create' && key === first.key),
    }));
}

/** `others` are the promises that the record needs besides, or undefined if none would do. */
function reusedId(
  { id, owners }: RecordHistory,
  accesses: readonly Access[],
  others: Finding['remedy'],
): Finding {
  const pair = owners.toSorted((a, b) => a.first.op - b.first.op).slice(0, 2);
  const [against, culprit] = pair.map(({ proofs }) => proofs.find((proof) => proof.id === id)!.access);
  const deletes = accesses.filter(({ kind, op }) => kind === 'delete' && op < culprit!.end);
  return {
    type: 'reused-id',
    form: 'reused',
    id,
    culprit: culprit!,
    against: against!,
    remedy: others && [...new Set([...others, 'reused-ids' as const])],
    support: () => [...pair.map(({ first }) => first), ...deletes.slice(0, 1)],
  };
}

function repeatedEntry(
  { id, listings, owners }: RecordHistory,
  { operations }: Records,
  accesses: readonly Access[],
  mayLag: (access: Access) => boolean,
): Finding | undefined {
  // The search runs backwards, because no promise accepts a repetition in the final list.
  for (let i = listings.length - 2; i > 0; i -= 2) {
    const list = operations.lists[listings[i]!]!;
    if (listings[i] !== listings[i - 2] || !list.isComplete) continue;
    const culprit = accesses.find(({ op }) => op === list.op)!;
    if (mayLag(culprit)) continue;
    const support = (): Access[] => owners.slice(0, 1).map(({ first }) => first);
    const remedy: Finding['remedy'] = list.isFinal ? undefined : ['lagging-lists'];
    return { type: 'list-disagrees', form: 'repeated', id, culprit, remedy, support };
  }
  return undefined;
}
