/** Claims about transactions: their cycles, and reads that no cycle is needed to refute. */
import { messagesOf, replicaValue } from '../picture-oracles.ts';
import type { PlainOp } from '../plain-ops.ts';
import {
  byReference,
  type Claim,
  type Claims,
  count,
  isEqual,
  isOk,
  type Subject,
  somePair,
} from './claim.ts';

export type Micro = readonly [f: string, key: unknown, value: unknown];

/** A plain read or write is a transaction of one micro-operation. */
export function microsOf(op: PlainOp): Micro[] {
  if (op.f === 'read') return isOk(op) ? [['r', op.key, replicaValue(op)]] : [];
  if (op.f === 'write') return [['w', op.key, op.value]];
  const micros = (op.output ?? op.value) as Micro[];
  return micros.filter((micro) => isOk(op) || !isRead(micro));
}

const isRead = ([f]: Micro) => f === 'r' || f === 'rp';
const isWrite = (micro: Micro) => !isRead(micro) && micro[0] !== 'd';
const writesOf = (op: PlainOp) => microsOf(op).filter(isWrite);
const readsOf = (op: PlainOp) => microsOf(op).filter(isRead);
const listOf = ([, , value]: Micro): unknown[] => (value === null ? [] : [value].flat());

/** A delete observes its row too. */
const observes = (micro: Micro, [, key, value]: Micro) =>
  !isWrite(micro) && micro[1] === key && count(micro[2], value) > 0;
const sees = (op: PlainOp, write: Micro) => microsOf(op).some((micro) => observes(micro, write));

/**
 * Whether a transaction of the witness has two micro-operations on one key, in this order, of which this
 * holds.
 */
function inOne(holds: (first: Micro, second: Micro) => boolean): Claim {
  return ({ named }) =>
    named
      .map(microsOf)
      .some((all) => all.some((a, i) => all.slice(i + 1).some((b) => a[1] === b[1] && holds(a, b))));
}

const abortedRead: Claim = ({ named }) =>
  somePair(
    named,
    (writer, reader) => writer.outcome === 'fail' && writesOf(writer).some((write) => sees(reader, write)),
  );

const intermediateRead: Claim = ({ named }) =>
  somePair(named, (writer, reader) =>
    microsOf(writer).some(
      (write, i, all) =>
        isWrite(write) &&
        sees(reader, write) &&
        all.slice(i + 1).some((later) => !isRead(later) && later[1] === write[1]),
    ),
  );

const garbageRead: Claim = ({ named, ops }) =>
  named
    .flatMap(microsOf)
    .some(
      (read) =>
        !isWrite(read) &&
        listOf(read).some(
          (value) => !ops.all.flatMap(writesOf).some((write) => observes(['r', read[1], value], write)),
        ),
    );

const readsDiffer = inOne((a, b) => isRead(a) && isRead(b) && !isEqual(a[2], b[2]));
const missesOwnWrite = inOne((a, b) => isWrite(a) && isRead(b) && !observes(b, a));

/** Whether a read contradicts what its own transaction has read or changed before. */
const contradictsItself: Claim = ({ named }) =>
  named.some((op) => {
    const known = new Map<unknown, { isWhole: boolean; items: unknown[]; deleted: unknown[] }>();
    return microsOf(op).some((micro) => {
      const [f, key, value] = micro;
      const { isWhole, items, deleted } = known.get(key) ?? { isWhole: false, items: [], deleted: [] };
      const seen = listOf(micro);
      if (f === 'w') known.set(key, { isWhole: true, items: [value], deleted });
      else if (f === 'r') known.set(key, { isWhole: true, items: seen, deleted });
      else if (f === 'd')
        known.set(key, {
          isWhole,
          items: items.filter((row) => row !== value),
          deleted: [...deleted, value],
        });
      else if (f !== 'rp') known.set(key, { isWhole, items: [...items, value], deleted });
      if (f === 'd') return deleted.includes(value);
      if (f === 'rp')
        return items.some((row) => !seen.includes(row)) || deleted.some((row) => seen.includes(row));
      return (
        f === 'r' && !isEqual(isWhole ? seen : seen.slice(Math.max(0, seen.length - items.length)), items)
      );
    });
  });

const lostUpdate: Claim = ({ named, anomaly }) => {
  const onKey = (op: PlainOp) => microsOf(op).filter(([, key]) => key === anomaly.key);
  const overwritten = (op: PlainOp) =>
    onKey(op).flatMap((micro, i, all) =>
      micro[0] === 'd' || (micro[0] === 'r' && all.slice(i).some(isWrite)) ? [listOf(micro)] : [],
    );
  return somePair(named.filter(isOk), (a, b) =>
    overwritten(a).some((version) => count(overwritten(b), version) > 0),
  );
};

export const TRANSACTIONS: Claims = {
  'G1a: aborted read': abortedRead,
  'Aborted read': abortedRead,
  'G1b: intermediate read': intermediateRead,
  'Intermediate read': intermediateRead,
  'Garbage read': garbageRead,
  'Garbage read: a value that was never written': garbageRead,
  'Future read': inOne((a, b) => isWrite(b) && observes(a, b)),
  'Duplicate elements': ({ named }) => named.flatMap(readsOf).some((read) => somePair(listOf(read), isEqual)),
  'Dirty update': ({ named }) =>
    somePair(named, (aborted, other) =>
      named.flatMap(readsOf).some((read) => {
        const at = (op: PlainOp) =>
          writesOf(op).flatMap((write) => (observes(read, write) ? listOf(read).indexOf(write[2]) : []));
        return (
          aborted.outcome === 'fail' &&
          other.outcome !== 'fail' &&
          Math.min(...at(aborted)) < Math.max(...at(other))
        );
      }),
    ),
  'Incompatible order: two reads disagree on a list': ({ named }) =>
    somePair(
      named.flatMap(readsOf),
      (a, b) => a[1] === b[1] && listOf(a).some((item, i) => i < listOf(b).length && item !== listOf(b)[i]),
    ),
  'Internal inconsistency: a transaction contradicts itself': contradictsItself,
  'Lost update: transactions overwrote the same version': lostUpdate,
  'A transaction missed its own write': missesOwnWrite,
  'A transaction read an overwritten write of its own': (subject) =>
    missesOwnWrite(subject) && inOne((a, b) => isWrite(a) && observes(b, a))(subject),
  'Non-repeatable read': readsDiffer,
  Phantom: readsDiffer,
  'Causal violation: a read returned an overwritten value': ({ named }) =>
    somePair(named, (reader, writer) =>
      readsOf(reader).some((read) =>
        writesOf(writer).some((write) => write[1] === read[1] && !observes(read, write)),
      ),
    ),
  'Long fork': ({ named }) => {
    const seesMore = (a: PlainOp, b: PlainOp) =>
      readsOf(a).some(
        ([, key, value]) => value !== null && readsOf(b).some((read) => isEqual(read, ['r', key, null])),
      );
    return somePair(named, (a, b) => seesMore(a, b) && seesMore(b, a));
  },
  'Unwritten value': ({ named, ops }) =>
    named.some((op) =>
      readsOf(op).some(
        (read) =>
          read[2] !== null &&
          !ops.all.some(
            (each) =>
              each.outcome !== 'fail' &&
              each.index < op.end &&
              writesOf(each).some((write) => observes(read, write)),
          ),
      ),
    ),
  ...Object.fromEntries(
    [
      ...[
        'Causality cycle',
        'Conflict cycle',
        'Happens before cycle',
        'Fractured read',
        'Non-monotonic read',
      ],
      ...['Read your writes', 'Monotonic reads', 'Monotonic writes', 'Writes follow reads'].map(
        (name) => `${name} violation`,
      ),
      'Cyclic versions',
    ].map((headline) => [headline, byReference]),
  ),
};

const SHAPES: Readonly<Record<string, (kinds: readonly string[]) => boolean>> = {
  'write cycle': (kinds) => !kinds.includes('wr') && !kinds.includes('rw'),
  'circular information flow': (kinds) => kinds.includes('wr') && !kinds.includes('rw'),
  'cycle in the inferred version order': (kinds) => !kinds.includes('rw'),
  'cycle with one anti-dependency': (kinds) => count(kinds, 'rw') === 1,
  'cycle with non-adjacent anti-dependencies': (kinds) => count(kinds, 'rw') > 1 && !hasAdjacentRw(kinds),
  'cycle with adjacent anti-dependencies': hasAdjacentRw,
};

function hasAdjacentRw(kinds: readonly string[]): boolean {
  return kinds.some((kind, i) => kind === 'rw' && kinds.at(i - 1) === 'rw');
}

/** For `G2-item-realtime: cycle with adjacent anti-dependencies, given real-time order` and the like. */
export function cycleClaim(headline: string): Claim | undefined {
  const [, type, shape = '', order] = /^(G\S+): (.*?)(?:, given (\S+) order)?$/.exec(headline) ?? [];
  if (!Object.hasOwn(SHAPES, shape)) return undefined;
  return (subject) => {
    const { edges = [], rulesOut = [] } = subject.anomaly;
    const kinds = edges.map((edge) => edge.type);
    const models = { 'real-time': /^(strong-(?!session)|strict)/, process: /^strong-session/ }[order ?? ''];
    return (
      type === subject.anomaly.type &&
      SHAPES[shape]!(kinds) &&
      (order === 'real-time' || !kinds.includes('realtime')) &&
      (order !== undefined || !kinds.includes('process')) &&
      rulesOut.every((model) => models?.test(model) ?? true) &&
      edges.every((edge, i) => edge.from === edges.at(i - 1)!.to && isDependency(edge, subject))
    );
  };
}

type Edge = NonNullable<Subject['anomaly']['edges']>[number];

function isDependency({ from, to, type, key }: Edge, { ops }: Subject): boolean {
  const [a, b] = [ops.at(from), ops.at(to)];
  if (type === 'realtime' || type === 'process')
    return isOk(a) && a.end < b.index && (type === 'realtime' || a.process === b.process);
  // Jepsen's G2 test has no micro-operations: both inserts found no row.
  if (a.f === 'insert') return isOk(a) && isOk(b);
  const sent = messagesOf(a, key).filter(([verb]) => verb === 'sent');
  if (sent.length > 0)
    return messagesOf(b, key).some(
      ([verb, , value]) => verb === 'polled' && sent.some((each) => each[2] === value),
    );
  const [first, second] = [a, b].map((op) => microsOf(op).filter((micro) => micro[1] === key)) as [
    Micro[],
    Micro[],
  ];
  const changes = (micros: readonly Micro[]) => micros.filter((micro) => !isRead(micro));
  const reflects = (read: Micro, change: Micro) =>
    isRead(read) && observes(read, change) !== (change[0] === 'd');
  if (type === 'ww') return changes(first).length > 0 && changes(second).length > 0;
  if (type === 'wr') return changes(first).some((change) => second.some((read) => reflects(read, change)));
  return changes(second).some((change) => first.some((read) => isRead(read) && !reflects(read, change)));
}
