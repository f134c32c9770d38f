/**
 * Validates the weak levels' evidence against the history, edge by edge, without using the checkers' code.
 */
import type { Anomaly, History } from '../../../../src/index.ts';
import { type SmallTxn, smallTxns } from './by-definition.ts';

interface Forced {
  readonly before: number;
  readonly after: number | null;
  readonly reader: number;
  readonly key: string;
}

function writes(txn: SmallTxn, key: string): boolean {
  return txn.micros.some(([f, each]) => f === 'w' && each === key);
}

function readsFrom(reader: SmallTxn, writer: SmallTxn, key?: string): boolean {
  return reader.micros.some(
    ([f, each, value]) =>
      f === 'r' &&
      (key === undefined || key === each) &&
      writer.micros.some(([g, other, written]) => g === 'w' && other === each && written === value),
  );
}

function inSession(from: SmallTxn, to: SmallTxn): boolean {
  return from.process === to.process && from.index < to.index && from.outcome === 'ok';
}

/**
 * Whether session order, reads-from and already proved edges lead from `before` to the reader in the witness.
 */
function isSeen(
  { before, reader }: Forced,
  witness: readonly SmallTxn[],
  observed: readonly Forced[],
): boolean {
  const past = new Set(witness.filter(({ index }) => index === reader));
  for (const txn of past) {
    for (const other of witness) {
      const isForced = observed.some((each) => each.before === other.index && each.after === txn.index);
      if (isForced || inSession(other, txn) || readsFrom(txn, other)) past.add(other);
    }
  }
  return [...past].some(({ index }) => index === before);
}

/** Which reads may be combined: those of one transaction, those of one session, or all. */
function isOfOne(type: string, readers: readonly SmallTxn[]): boolean {
  const [first] = readers;
  if (type === 'causal-violation') return readers.every((reader) => reader === first);
  return type !== 'happens-before-cycle' || readers.every(({ process }) => process === first!.process);
}

/** Describes the flaw in the evidence; undefined if it is valid. */
export function evidenceMismatch(
  history: History,
  { type, ops, edges, detail, message }: Anomaly,
): string | undefined {
  const byIndex = new Map(smallTxns(history).map((txn) => [txn.index, txn]));
  if (ops.some((op) => !byIndex.has(op))) return `${type}: operations that are none`;
  if (/undefined|NaN/.test(message)) return `${type}: "${message}"`;
  const { commitOrder = [] } = detail as { commitOrder?: readonly Forced[] };
  const witness = ops.map((op) => byIndex.get(op)!);
  const readers = commitOrder.map(({ reader }) => byIndex.get(reader)!);
  if (!isOfOne(type, readers)) return `${type}: it holds reads together that need not agree`;
  for (const [i, forced] of commitOrder.entries()) {
    const { before, after, reader, key } = forced;
    const [early, late, by] = [before, after, reader].map((op) => byIndex.get(op as number));
    if (!writes(early!, key)) return `${type}: ${before} does not write ${key}`;
    if (after !== null && !readsFrom(by!, late!, key))
      return `${type}: ${reader} does not read ${key} from ${after}`;
    if (![before, after ?? before, reader].every((op) => ops.includes(op)))
      return `${type}: operations left out`;
    if (!isSeen(forced, witness, commitOrder.slice(0, i)))
      return `${type}: nothing shows that ${reader} sees ${before}`;
  }
  for (const [i, edge] of (edges ?? []).entries()) {
    const next = edges![(i + 1) % edges!.length]!;
    if (edge.to !== next.from) return `${type}: the cycle is not closed`;
    const [from, to] = [byIndex.get(edge.from)!, byIndex.get(edge.to)!];
    const isForced = commitOrder.some(({ before, after }) => before === edge.from && after === edge.to);
    const holds =
      edge.type === 'so' ? inSession(from, to) : edge.type === 'wr' ? readsFrom(to, from) : isForced;
    if (!holds) return `${type}: ${edge.type} from ${edge.from} to ${edge.to} does not hold`;
  }
  return undefined;
}
