/** Dependency cycles between transactions: what each did, and why it precedes the next. */
import type { Anomaly, AnomalyEdge } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { clip, opText, plural, typeHeadline } from '../format.ts';
import { opReference } from '../operations.ts';
import { type CycleStep, cycle } from '../picture.ts';

const TEXT_CHARS_MAX = 240;

/** The meaning of each kind of dependency edge. */
const MEANINGS: Readonly<Record<string, string>> = {
  ww: 'wrote before',
  wr: 'was read by',
  rw: 'did not observe',
  realtime: 'completed before the start of',
  process: 'same process, before',
  so: 'same session, before',
  co: 'must come before',
};

const IN_A_ROW = new Set(['so', 'process']);

/** Headlines for Adya's anomalies. */
const HEADLINES: readonly (readonly [RegExp, string])[] = [
  [/^G-single.*-realtime/, 'G-single-realtime: one anti-dependency against real-time order'],
  [/^G-single.*-process/, "G-single-process: one anti-dependency against a client's order"],
  [/^G0/, 'G0: write cycle'],
  [/^G1a/, 'G1a: aborted read'],
  [/^G1b/, 'G1b: intermediate read'],
  [/^G1c/, 'G1c: circular information flow'],
  [/^G-single/, 'G-single: read skew'],
  [/^G-nonadjacent/, 'G-nonadjacent: incompatible snapshots'],
  [/^G2/, 'G2: anti-dependency cycle (write skew)'],
  [/^causal-violation/, 'Causal violation: a read returned an overwritten value'],
  [/lost-update/, 'Lost update: two transactions overwrote the same version'],
];

const view: AnomalyView = {
  checkers: [],
  fits: ({ edges = [], rulesOut = [] }) => edges.length > 1 || rulesOut.length > 0,
  explain({ anomaly, history }) {
    const headline = headlineOf(anomaly);
    const { edges = [] } = anomaly;
    if (!isCycle(edges)) return { headline, pictures: [] };
    const transactions = transactionsOf(anomaly);
    const steps = edges.map((edge) => {
      // The explanation of an edge uses the checker's labels, which need not follow the cycle.
      const { name = `op ${edge.from}`, value } = transactions.find(({ op }) => op === edge.from) ?? {};
      return {
        name,
        text:
          typeof value === 'string'
            ? clip(value, TEXT_CHARS_MAX)
            : opText(history, edge.from, TEXT_CHARS_MAX),
        note: opReference(history, edge.from),
        edge: edge.type,
        meaning: MEANINGS[edge.type] ?? 'came before',
        why: clip(edge.why, TEXT_CHARS_MAX),
      };
    });
    return { headline, pictures: [cycle('Dependency cycle', joined(steps))] };
  },
};
export default view;

/** Consecutive operations of one client collapse into one step. */
function joined(steps: readonly CycleStep[]): CycleStep[] {
  const kept: CycleStep[] = [];
  let left = 0;
  for (const [i, step] of steps.entries()) {
    const before = kept.at(-1);
    const isSame = before !== undefined && before.edge === step.edge && IN_A_ROW.has(step.edge);
    left = isSame ? left + 1 : 0;
    if (!isSame) {
      kept.push(step);
      continue;
    }
    const next = steps[(i + 1) % steps.length]!;
    const why = `${before.name} came before ${next.name}, by way of ${plural(left, 'other operation')} of the same client.`;
    kept[kept.length - 1] = { ...before, why };
  }
  return kept;
}

function headlineOf({ type }: Anomaly): string {
  return HEADLINES.find(([pattern]) => pattern.test(type))?.[1] ?? typeHeadline(type);
}

function isCycle(edges: readonly AnomalyEdge[]): boolean {
  return edges.length > 1 && edges.every(({ to }, i) => to === edges[(i + 1) % edges.length]!.from);
}

interface Transaction {
  readonly op: number;
  readonly name?: string;
  readonly value?: unknown;
}

function transactionsOf({ detail }: Anomaly): readonly Transaction[] {
  return (detail as { transactions?: readonly Transaction[] } | undefined)?.transactions ?? [];
}
