/**
 * Explains a cycle as text and as data: which transaction precedes which and why, with the values, so that a
 * reader can verify each claim. Transactions are named T1, T2, … in cycle order, rotated to end with the most
 * informative dependency.
 */
import type { Anomaly, AnomalyEdge, History, Key, Mismatch } from '../../../src/index.ts';
import { describeOp } from '../describe-op.ts';
import { misordered, wrongValue } from '../mismatch.ts';
import { clockFor, cycleMessage } from '../wording.ts';
import { boundaryOf } from './consistency-models.ts';
import type { Cycle, CycleStep } from './cycle-kinds.ts';
import { EDGE, edgeName } from './edge-types.ts';
import { rowOf, type TxnTable } from './txn-table.ts';
import { microValue, readSubject, txnNoun, txnText } from './txn-text.ts';

/** The names of a dependency's two transactions. */
export interface Names {
  readonly from: string;
  readonly to: string;
}

/** A clause with names and values, such as `T2 read [1 2] of key x, and T1 appended 2`. */
export interface Clause {
  readonly text: string;
  readonly key?: Key;
  /** Rows of other transactions that prove it. */
  readonly witnesses?: readonly number[];
  /** Set if a read shows the dependency: that read, and its mismatch if the opposite order holds. */
  readonly read?: { readonly micro: number; mismatch(subject: string): Mismatch };
}

/** Explains a ww, wr or rw dependency. */
export type DataClause = (step: CycleStep, names: Names) => Clause;

export interface CycleInput {
  readonly history: History;
  readonly table: TxnTable;
  readonly cycle: Cycle;
  readonly clause: DataClause;
  /** The anomaly type; defaults to the kind of the cycle. */
  readonly type?: string;
}

export function cycleAnomaly(input: CycleInput): Anomaly {
  const { history, table, cycle, type = cycle.kind } = input;
  const steps = rotated(cycle.steps);
  const rows = steps.map((step) => step.from);
  const nameOf = (row: number) => `T${rows.indexOf(row) + 1}`;
  const shown = new Set(rows);
  const namesOf = (step: CycleStep): Names => ({ from: nameOf(step.from), to: nameOf(step.to) });
  const edges = steps.map((step): AnomalyEdge & { readonly text: string } => {
    const names = namesOf(step);
    const { text, key, witnesses = [] } = clauseOf(input, step, names);
    for (const witness of witnesses) shown.add(witness);
    return {
      from: table.invoke[step.from]!,
      to: table.invoke[step.to]!,
      type: edgeName(step.type),
      why: `${text}, so ${names.from} came before ${names.to}.`,
      ...(key === undefined ? {} : { key }),
      text,
    };
  });
  // Real-time and process order are facts, so the blame goes to a dependency in the data.
  const blamed = steps.findLast((step) => step.type !== EDGE.realtime && step.type !== EDGE.process)!;
  return {
    type,
    message: cycleMessage(edges.map((edge) => edge.text)),
    mismatch: cycleMismatch(input, blamed, namesOf(blamed)),
    steps: [
      ...rows.map((row) => `${nameOf(row)} is ${txnNoun(history, table, row)}.`),
      ...edges.map((edge, i) => (i === edges.length - 1 ? `But ${edge.why}` : edge.why)),
      'So each transaction precedes itself: a contradiction.',
    ],
    ops: [...shown].map((row) => table.invoke[row]!).sort((a, b) => a - b),
    edges: edges.map(({ text: _, ...edge }) => edge),
    rulesOut: boundaryOf([type]).not,
    detail: {
      transactions: rows.map((row) => ({
        name: nameOf(row),
        op: table.invoke[row]!,
        process: table.process[row]!,
        value: txnText(table, row),
      })),
    },
  };
}

/** The other dependencies of the cycle put the transactions of this one in the opposite order. */
function cycleMismatch({ history, table, clause }: CycleInput, step: CycleStep, names: Names): Mismatch {
  const { read } = clause(step, names);
  if (read !== undefined)
    return read.mismatch(`${readSubject(history, table, read.micro)}, given that ${names.to} precedes it`);
  const [from, to] = [step.from, step.to].map((row) => describeOp(history, table.invoke[row]!));
  const subject = `the order of ${names.to}, ${to}, and ${names.from}, ${from}, given the rest of the cycle`;
  return misordered(subject, names.to, names.from);
}

/** Two transactions read the same version and then updated it. Either read may be the wrong one. */
export function lostUpdateMismatch(
  history: History,
  table: TxnTable,
  reads: readonly [number, number],
): Mismatch {
  const other = describeOp(history, table.invoke[rowOf(table, reads[1])]!);
  const subject = `${readSubject(history, table, reads[0])} or in ${other}, whichever came second`;
  return wrongValue(
    subject,
    'a version that includes or follows the update of the first',
    microValue(table, reads[0]),
  );
}

export interface TxnAnomalyInput {
  readonly history: History;
  readonly table: TxnTable;
  readonly type: string;
  /** Rows of the transactions that contradict each other: T1, T2, … in the sentences. */
  readonly rows: readonly number[];
  readonly message: string;
  readonly mismatch: Mismatch;
  /** The argument after the introduction of the transactions; each entry a sentence. */
  readonly argument: readonly string[];
  /** Number of the key concerned. */
  readonly key?: number;
  readonly detail?: Readonly<Record<string, unknown>>;
}

/** A non-cycle anomaly: impossible values in a few transactions. */
export function txnAnomaly(input: TxnAnomalyInput): Anomaly {
  const { history, table, type, rows, message, mismatch, argument, key, detail } = input;
  const ops = rows.map((row) => table.invoke[row]!);
  return {
    type,
    message,
    mismatch,
    steps: [...rows.map((row, i) => `T${i + 1} is ${txnNoun(history, table, row)}.`), ...argument],
    ops: [...new Set(ops)].sort((a, b) => a - b),
    ...(key === undefined ? {} : { key: table.keyAt(key).key }),
    rulesOut: boundaryOf([type]).not,
    detail: { transactions: ops.map((op, i) => ({ name: `T${i + 1}`, op })), ...detail },
  };
}

/** End with an rw or real-time edge if there is one; otherwise start with the earliest transaction. */
function rotated(steps: readonly CycleStep[]): readonly CycleStep[] {
  const at = (type: number) => steps.findLastIndex((step) => step.type === type);
  const last = at(EDGE.rw) >= 0 ? at(EDGE.rw) : at(EDGE.realtime);
  const earliest = steps.reduce((best, step, i) => (step.from < steps[best]!.from ? i : best), 0);
  const start = last >= 0 ? (last + 1) % steps.length : earliest;
  return [...steps.slice(start), ...steps.slice(0, start)];
}

function clauseOf({ history, table, clause }: CycleInput, step: CycleStep, names: Names): Clause {
  if (step.type === EDGE.process) {
    const process = table.process[step.from]!;
    return { text: `process ${process} began ${names.to} after ${names.from} had succeeded` };
  }
  if (step.type !== EDGE.realtime) return clause(step, names);
  const done = table.complete[step.from]!;
  const began = table.invoke[step.to]!;
  const times = [history.timeNsAt(done), history.timeNsAt(began)] as const;
  const clock = clockFor(times);
  const text =
    `${names.from} had succeeded at ${clock(times[0])} (event ${done}), ` +
    `before ${names.to} began at ${clock(times[1])} (event ${began})`;
  return { text };
}
