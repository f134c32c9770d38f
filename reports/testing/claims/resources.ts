/** What the headlines about resources claim. */
import type { Anomaly, ListValue, ReadFields, UpdateValue } from '../../../src/index.ts';
import type { PlainOp, PlainOps } from '../plain-ops.ts';
import {
  byReference,
  type Claim,
  type Claims,
  isEqual,
  isOk,
  possibleBefore,
  somePair,
  withF,
} from './claim.ts';

/** The two operations that an anomaly sets against each other. */
interface Conflict {
  readonly culprit: PlainOp;
  readonly against: PlainOp;
  readonly id: string;
  readonly field: string;
  readonly all: readonly PlainOp[];
}

const payload = (op: PlainOp) => (op.output ?? op.value) as Partial<UpdateValue & ListValue>;
const idsIn = (op: PlainOp) => payload(op).records?.map(({ id }) => id) ?? [payload(op).id!];

/** What an operation wrote to a record or saw of it. Null is an absent record. */
export function fieldsIn(op: PlainOp, id: string): (ReadFields | null)[] {
  const { records, fields = null, id: own = id } = payload(op);
  if (op.error === 'key-does-not-exist') return [null, fields];
  if (records === undefined) return own === id ? [fields] : [];
  const entries = records.filter((record) => record.id === id);
  return entries.length === 0 ? [null] : entries.map((record) => record.fields);
}

function conflictIn(anomaly: Anomaly, ops: PlainOps): Conflict {
  const {
    culprit,
    against = culprit,
    id,
    field,
  } = anomaly.detail as { culprit: number; against?: number; id: string; field: string };
  return { culprit: ops.at(culprit), against: ops.at(against), id, field, all: ops.all };
}

/** The keys of the creates that an operation's record of this id may come from. */
function creators(op: PlainOp, id: string, all: readonly PlainOp[]): unknown[] {
  if (op.f === 'create') return [op.key];
  const seen = Object.entries(fieldsIn(op, id)[0] ?? {});
  return withF(all, 'create')
    .filter((create) => seen.some(([field, mark]) => payload(create).fields![field] === mark))
    .map(({ key }) => key);
}

function isMissing({ culprit, against, id, all }: Conflict): boolean {
  const deletes = withF(possibleBefore(all, culprit), 'delete').filter((op) => payload(op).id === id);
  const isGone =
    culprit.f === 'create'
      ? payload(culprit).id === id
      : fieldsIn(culprit, id)[0] === null && against.end < culprit.index;
  return isGone && !!fieldsIn(against, id)[0] && deletes.every(({ end }) => end < against.index);
}

function isBack({ culprit, against, id }: Conflict): boolean {
  return against.end < culprit.index && fieldsIn(against, id)[0] === null && !!fieldsIn(culprit, id)[0];
}

function isOld({ culprit, against, id, field, all }: Conflict): boolean {
  const old = (payload(culprit).ifMatch?.fields ?? fieldsIn(culprit, id)[0])?.[field];
  return (
    (fieldsIn(against, id)[0]?.[field] ?? old) !== old &&
    isOk(against) &&
    against.end < culprit.index &&
    all.some((op) => isOk(op) && op.end < against.index && fieldsIn(op, id)[0]?.[field] === old)
  );
}

function isRejected({ culprit, against, id, field }: Conflict): boolean {
  return against.outcome === 'fail' && payload(against).fields?.[field] === fieldsIn(culprit, id)[0]?.[field];
}

const isOutdated = (conflict: Conflict) => isMissing(conflict) || isBack(conflict) || isOld(conflict);

/** Whether a write rules out the result of this operation. */
export function isWrongResult(op: PlainOp, anomaly: Anomaly, ops: PlainOps): boolean {
  const conflict = conflictIn(anomaly, ops);
  const isWrite = ['create', 'update', 'delete'].includes(conflict.against.f);
  return op === conflict.culprit && isWrite && (isOutdated(conflict) || isRejected(conflict));
}

function claim(holds: (conflict: Conflict) => boolean): Claim {
  return ({ anomaly, ops }) => holds(conflictIn(anomaly, ops));
}

export const RESOURCES: Claims = {
  'Lost record: it was created and never deleted': claim(isMissing),
  'One create made two records': claim(({ culprit, against, id, all }) =>
    idsIn(against).some(
      (other) =>
        other !== id && creators(against, other, all).some((key) => creators(culprit, id, all).includes(key)),
    ),
  ),
  'Lost update: a field has its old value again': claim(isOld),
  'Stale read of a record': claim(isOutdated),
  'A deleted record returned': claim(
    (each) => isBack(each) && each.against.f === 'delete' && isOk(each.against),
  ),
  'Two records got the same id': claim(
    ({ culprit, against, id, all }) =>
      [culprit, against].every((op) => idsIn(op).includes(id)) &&
      new Set([culprit, against].flatMap((op) => creators(op, id, all))).size > 1,
  ),
  'A rejected write took effect': claim(isRejected),
  'A list disagrees with its records': (subject) =>
    withF(subject.named, 'list').length > 0 &&
    claim((each) => isOutdated(each) || fieldsIn(each.culprit, each.id).length > 1)(subject),
  'Two records have the same unique value': ({ named, says }) => {
    const [id, other, field, mark] = says<[number, number, string, number]>(
      /id (\S+): this record and id (\S+) both have the unique value (\S+) #(\d+)/,
    );
    const rivals = withF(named, 'create').filter((op) => payload(op).fields![field] === mark);
    const isHolder = (each: string) =>
      named.some((op) => idsIn(op).includes(each) && creators(op, each, rivals).length > 0);
    return somePair([String(id), String(other)], (a, b) => a !== b && isHolder(a) && isHolder(b));
  },
  'Two conditional updates of one version succeeded': claim(
    ({ culprit, against }) =>
      culprit !== against &&
      [culprit, against].every(isOk) &&
      !!payload(culprit).ifMatch &&
      isEqual(payload(culprit).ifMatch, payload(against).ifMatch),
  ),
  'No order of operations explains a record': byReference,
};
