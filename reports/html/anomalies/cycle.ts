/** Dependency cycles between transactions: what each did, and why it precedes the next. */
import type { Anomaly, AnomalyEdge } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { clip, opText, plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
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

/** Adya's cycles, without the suffixes of their names. */
const SHAPES: Readonly<Record<string, string>> = {
  G0: 'write cycle',
  G1c: 'circular information flow',
  'G-single': 'cycle with one anti-dependency',
  'G-nonadjacent': 'cycle with non-adjacent anti-dependencies',
  G2: 'cycle with adjacent anti-dependencies',
};
const ORDERS: Readonly<Record<string, string>> = { '-process': 'process', '-realtime': 'real-time' };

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

/** The suffix matters: a serializable system may have a G2-item-realtime cycle, but no G2-item cycle. */
function headlineOf({ type, edges = [] }: Anomaly): string {
  const [, shape = '', suffix = ''] = /^(.*?)(?:-item)?(-process|-realtime)?$/.exec(type) ?? [];
  if (!Object.hasOwn(SHAPES, shape)) return typeHeadline(type);
  // A cycle that rests on an inferred version order is named after the weaker anomaly that it proves.
  const isInferred = shape === 'G-single' && !edges.some((edge) => edge.type === 'rw');
  const given = suffix === '' ? '' : `, given ${ORDERS[suffix]} order`;
  return `${type}: ${isInferred ? 'cycle in the inferred version order' : SHAPES[shape]}${given}`;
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
