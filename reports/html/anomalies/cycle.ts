/** Dependency cycles between transactions: what each did, and why it precedes the next. */
import type { Anomaly, AnomalyEdge, History } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { clip, momentText, NS_PER_MS, opText, plural } from '../format.ts';
import { type CycleStep, cycle } from '../picture.ts';

const TEXT_CHARS_MAX = 240;

/** The meaning of each kind of dependency edge. */
const MEANINGS: Readonly<Record<string, string>> = {
  ww: 'was overwritten by',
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
  [/^G-single.*-realtime/, 'G-single-realtime: a transaction missed an earlier commit'],
  [/^G-single.*-process/, 'G-single-process: a client missed its own commit'],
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
    const steps = edges.map((edge, i) => ({
      name: `T${i + 1}`,
      text: textOf(anomaly, edge.from) ?? clip(opText(history, edge.from), TEXT_CHARS_MAX),
      note: noteOf(history, edge.from),
      edge: edge.type,
      meaning: MEANINGS[edge.type] ?? 'came before',
      why: clip(edge.why, TEXT_CHARS_MAX),
    }));
    const described = new Map(edges.map(({ from }, i) => [from, `${steps[i]!.name}: ${steps[i]!.text}`]));
    const title = 'Dependency cycle';
    return { headline, pictures: [cycle(title, joined(steps))], told: described };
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
    const why = `${before.name} came before ${next.name}, with ${plural(left, 'operation')} between them.`;
    kept[kept.length - 1] = { ...before, why };
  }
  return kept;
}

function headlineOf({ type }: Anomaly): string {
  const words = type.replaceAll('-', ' ');
  const known = HEADLINES.find(([pattern]) => pattern.test(type))?.[1];
  return known ?? `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
}

function isCycle(edges: readonly AnomalyEdge[]): boolean {
  return edges.length > 1 && edges.every(({ to }, i) => to === edges[(i + 1) % edges.length]!.from);
}

/** As the transaction checker reports it. */
function textOf({ detail }: Anomaly, op: number): string | undefined {
  const { transactions } = (detail ?? {}) as { transactions?: readonly { op: number; value?: unknown }[] };
  const value = transactions?.find((each) => each.op === op)?.value;
  return typeof value === 'string' ? clip(value, TEXT_CHARS_MAX) : undefined;
}

function noteOf(history: History, op: number): string {
  return `process ${history.processAt(op)}, at ${momentText(history.timeNsAt(op) / NS_PER_MS)}`;
}
