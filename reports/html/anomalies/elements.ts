/** Lost, stale and duplicated elements of sets and queues: which operations added and returned each. */
import type { Anomaly, History } from '../../../src/index.ts';
import type { AnomalyView, Evidence } from '../explained.ts';
import { plural, valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import {
  isSame,
  lastCompleted,
  occurrences,
  opReferences,
  opsOnKey,
  presenceText,
  responseOf,
} from '../operations.ts';
import { type Cell, cell, type Picture, table } from '../picture.ts';
import { type Mark, mostRelevant, namedMark, type Scene, witnessScene } from '../swimlanes/scene.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  lost: 'Lost write: an element is missing',
  stale: 'Stale read: an existing element is missing',
  unexpected: 'Unexpected element: it had not been added',
  duplicated: 'Duplicate element',
  overtaken: 'FIFO order violated',
};
const ADDS = ['add', 'broadcast', 'enqueue'];
/** Lists up to this length are shown in full. */
const SHORT = 12;
const ELEMENTS_MAX = 6;

interface Subject {
  readonly element: unknown;
  /** The operations of its witness. */
  readonly ops: readonly number[];
}

const view: AnomalyView = {
  checkers: ['set', 'set-full', 'total-queue', 'queue'],
  explain(evidence) {
    const { anomaly, history } = evidence;
    const own = subjectsOf(anomaly, history);
    return {
      headline: HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type),
      scene: own.length === 1 ? sceneOf(anomaly, history, own[0]!.element) : orderScene(anomaly, history),
      pictures: own.length === 0 ? [] : [elementTable(evidence)],
      summaries: listSummaries(history, anomaly.ops, own.length === 1 ? own[0] : undefined),
    };
  },
};
export default view;

/** The element that the anomaly names, or else those that its operations add. */
function subjectsOf({ detail, ops }: Anomaly, history: History): Subject[] {
  const { value, element = value } = (detail ?? {}) as { element?: unknown; value?: unknown };
  if (element !== undefined) return [{ element, ops }];
  const adds = ops.filter((op) => ADDS.includes(history.fAt(op)));
  return adds.map((op) => ({ element: history.valueAt(op), ops }));
}

/** Every add of the element until the wrong read, and the reads of the witness. */
function sceneOf(anomaly: Anomaly, history: History, element: unknown): Scene | undefined {
  const reads = anomaly.ops.filter((op) => !ADDS.includes(history.fAt(op)) && history.outcomeOf(op) === 'ok');
  const isMissing = anomaly.type === 'lost' || anomaly.type === 'stale';
  const wrong = lastCompleted(
    history,
    reads.filter((op) => returned(history, op, element) !== isMissing),
  );
  if (wrong === undefined) return undefined;
  const adds = opsOnKey(history, anomaly.key).filter(
    (op) =>
      op < history.pairOf(wrong) && ADDS.includes(history.fAt(op)) && isSame(history.valueAt(op), element),
  );
  const { ops, omitted } = mostRelevant([wrong, ...anomaly.ops, ...adds]);
  const marks = ops.map((op): Mark => {
    if (!reads.includes(op)) return { op, note: history.outcomeOf(op) === 'ok' ? 'acknowledged' : undefined };
    const text = `${history.fAt(op)} → ${presenceText(responseOf(history, op), element)}`;
    return { op, ...(isListing(history, op) && { text }), tone: op === wrong ? 'wrong' : 'plain' };
  });
  return { title: `Element ${valueText(element)}`, marks, omitted };
}

/** The dequeues that took two values in the wrong order. */
function orderScene({ type, ops }: Anomaly, history: History): Scene | undefined {
  if (type !== 'overtaken') return undefined;
  const marks = ops.map((op) =>
    namedMark(history, op, ADDS.includes(history.fAt(op)) ? 'plain' : 'disputed'),
  );
  return witnessScene(ops, marks);
}

function returned(history: History, op: number, element: unknown): boolean {
  const response = responseOf(history, op);
  if (isListing(history, op)) return occurrences(response, element) > 0;
  // A dequeue returns null for an empty queue.
  return response !== null && isSame(response, element);
}

/** `read → 214 elements, without 17` */
function listSummaries(history: History, ops: readonly number[], subject: Subject | undefined) {
  const summaries = new Map<number, string>();
  for (const op of ops) {
    const list = responseOf(history, op);
    if (!Array.isArray(list) || list.length <= SHORT || !isListing(history, op)) continue;
    const size = `${history.fAt(op)} → ${plural(list.length, 'element')}`;
    if (subject === undefined) summaries.set(op, size);
    else {
      const [times, text] = [occurrences(list, subject.element), valueText(subject.element)];
      summaries.set(
        op,
        `${size}, ${times === 0 ? 'without' : 'with'} ${times > 1 ? `${times} copies of ` : ''}${text}`,
      );
    }
  }
  return summaries;
}

function isListing(history: History, op: number): boolean {
  return history.fAt(op) !== 'dequeue' && !ADDS.includes(history.fAt(op));
}

/** A row for this anomaly's elements, then for those of similar anomalies. */
function elementTable({ anomaly, check, history }: Evidence): Picture {
  const similar = check.anomalies.filter(({ type, key }) => type === anomaly.type && key === anomaly.key);
  const subjects: Subject[] = [];
  for (const subject of [anomaly, ...similar].flatMap((each) => subjectsOf(each, history)))
    if (subjects.length < ELEMENTS_MAX && !subjects.some(({ element }) => isSame(element, subject.element)))
      subjects.push(subject);
  const ops = opsOnKey(history, anomaly.key);
  const adds = ops.filter((op) => ADDS.includes(history.fAt(op)));
  const reads = ops.filter((op) => !ADDS.includes(history.fAt(op)) && history.outcomeOf(op) === 'ok');

  const rowOf = ({ element, ops: witness }: Subject): Cell[] => {
    const returns = (op: number) => returned(history, op, element);
    const named = reads.filter((op) => witness.includes(op));
    const present = named.filter(returns);
    // The witness holds only what proves the anomaly, so look for a read elsewhere before saying "none".
    const latest = present.length > 0 ? undefined : reads.findLast(returns);
    const absent = named.filter(
      (op) => !returns(op) && (isListing(history, op) || responseOf(history, op) === null),
    );
    return [
      cell(valueText(element)),
      cell(
        opReferences(
          history,
          adds.filter((op) => isSame(history.valueAt(op), element)),
        ),
      ),
      cell(opReferences(history, latest === undefined ? present : [latest])),
      cell(absent.length === 0 ? '' : opReferences(history, absent)),
    ];
  };
  return table({
    title: 'History of each element',
    columns: ['element', 'added by', 'returned by', 'missing from'],
    rows: subjects.map(rowOf),
    folded: true,
  });
}
