/**
 * Cyclic versions: assuming that a key is sequentially consistent or linearizable yields a cyclic version
 * order. The assumption is then false for that key, regardless of transaction isolation.
 */

import { textSide } from '../lib/mismatch.ts';
import type { CycleStep } from '../lib/transactions/cycle-kinds.ts';
import { findCycles } from '../lib/transactions/cycles.ts';
import { EdgeList } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import { keyText, labelsOf } from '../lib/transactions/txn-text.ts';
import { type Lists, listOf } from './lists.ts';
import type { Search } from './read-anomalies.ts';
import { Reasons, type Source } from './reasons.ts';
import type { Registers } from './registers.ts';
import { keyOfVersion, versionText } from './registers.ts';
import type { VersionOrders } from './version-orders.ts';

export interface VersionCycle {
  readonly key: number;
  /** Steps from one version to the next. */
  readonly steps: readonly CycleStep[];
}

/** Search budget. Every cycle is still detected, but the one reported may not be the shortest. */
const STEPS_MAX = 1_000_000;

/** Sources of version order that involve no assumption. */
const KNOWN: ReadonlySet<Source> = new Set<Source>(['initial', 'wfr']);

/** Finds one cycle per key. Cycles that need no assumption are transaction cycles, and reported as such. */
export function findVersionCycles(registers: Registers, orders: VersionOrders): VersionCycle[] {
  const { seen, time, next } = orders;
  if (seen === undefined && time === undefined) return [];
  const { versionCount, firstInitial } = registers.accesses;
  const edges = new EdgeList();
  const addAll = (lists: Lists) => {
    for (let v = 0; v < versionCount; v++) for (const later of listOf(lists, v)) edges.add(v, later, EDGE.ww);
  };
  addAll(next);
  if (seen !== undefined) addAll(seen);
  for (let v = 0; time !== undefined && v < firstInitial; v++) {
    for (let i = time.from[v]!; i < time.to[v]!; i++) edges.add(v, time.found.items[i]!, EDGE.ww);
  }
  const graph = edges.graph({ txnCount: versionCount, nodeCount: versionCount });
  const reasons = new Reasons(registers, orders);
  const byKey = new Map<number, VersionCycle>();
  for (const { steps } of findCycles(graph, { stepsMax: STEPS_MAX }).cycles) {
    const key = keyOfVersion(registers, steps[0]!.from);
    const isAssumed = steps.some(
      ({ from, to }) => !KNOWN.has(reasons.sourceOf({ earlier: from, later: to })!),
    );
    if (isAssumed && !byKey.has(key)) byKey.set(key, { key, steps });
  }
  return [...byKey.values()];
}

export function reportVersionCycles(
  { history, registers, findings }: Search,
  orders: VersionOrders,
  versionCycles: readonly VersionCycle[],
): void {
  const type = 'cyclic-versions';
  const { table } = registers;
  const reasons = new Reasons(registers, orders);
  for (const { key, steps } of versionCycles) {
    findings.add(type, () => {
      const pairs = steps.map(({ from, to }) => ({ earlier: from, later: to }));
      const shown = pairs.map((pair) => ({ pair, rows: reasons.rowsOf(pair) }));
      const { rows, names } = labelsOf(shown.flatMap((each) => each.rows));
      const nameOf = (row: number) => names[shown.flatMap((each) => each.rows).indexOf(row)]!;
      const argument = shown.map(({ pair }) => {
        const [one, other] = [pair.earlier, pair.later].map((v) => versionText(registers, v));
        return `${one} came before ${other}: ${reasons.textOf(pair, nameOf)}.`;
      });
      const values = steps.map(({ from }) => versionText(registers, from));
      const message =
        `${keyText(table, key)} has cyclic versions, ${[...values, values[0]].join(', ')}: ` +
        'its transactions do not show the order of versions that was assumed';
      const mismatch = {
        subject: `the order of the versions of ${keyText(table, key)}`,
        expected: textSide('an order without a cycle'),
        observed: textSide([...values, values[0]].join(' before ')),
      };
      return txnAnomaly({ history, table, type, mismatch, rows, message, argument, key });
    });
  }
}
