/** Turns a scene into swimlanes: the faults on top, a lane per node, and any linearized states below. */
import {
  type FaultRecord,
  faultTraits,
  type History,
  hitNodes,
  NONE,
  NS_PER_MS,
  recipientOf,
} from '../../../src/index.ts';
import { clip, momentText, naturalOrder, opText, plainText, plural } from '../format.ts';
import { opReference } from '../operations.ts';
import { faultText, othersText } from '../views/active-faults.ts';
import { victimsText } from '../views/bands.ts';
import type { Window } from '../views/window.ts';
import { END, type Moment } from './axis.ts';
import { chooseFaults } from './faults.ts';
import { type Drawing, type Lane, layOut, type Screen, type Span } from './layout.ts';
import type { Linearization, Mark, Scene } from './scene.ts';

export interface Swimlanes {
  readonly title: string;
  /** The same picture for each width. The style sheet shows one of them. */
  readonly drawings: readonly Drawing[];
  readonly notes: readonly string[];
}

export interface ChartSource {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  /** When the anomaly happened. */
  readonly window: Window;
  readonly summaries: ReadonlyMap<number, string> | undefined;
  /** How many operations of the witness's table have no mark. */
  readonly omittedCount: number;
}

const SCREENS: readonly Screen[] = [
  { name: 'desktop', widthPx: 900 },
  { name: 'phone', widthPx: 340 },
];
/** These kinds of faults say what happened. Others, such as `clock`, only name what was affected. */
const NOUNS = ['kill', 'partition', 'pause', 'rollout'];
const REQUEST_CHARS_MAX = 40;
const OUTCOMES = { fail: 'failed', info: 'outcome unknown' } as const;

export function swimlanesOf(scene: Scene, source: ChartSource): Swimlanes {
  const { marks, linearization, notes = [] } = scene;
  const { history, window, omittedCount } = source;
  const points = linearization && pointsOf(linearization);
  const operations = marks.map((mark) => ({ ...operationSpan(mark, source), point: points?.get(mark.op) }));
  const events = operations.flatMap(({ from, until }) => (until === END ? [from] : [from, until]));
  const times = events.map(({ ms }) => ms!);
  const [fromMs, untilMs] = [Math.min(window.fromMs, ...times), Math.max(...times)];
  const focus = operations.find(({ op }) => op === scene.focus);
  // An operation that did not succeed may have completed only with its timeout, long after the fault.
  const focusMs = (focus?.kind === 'ok' ? focus.until : focus?.from)?.ms ?? window.focusMs;
  const chosen = chooseFaults(source.faults, { fromMs, untilMs, focusMs });
  const faults = chosen.drawn.map((fault) => faultSpan(fault, events, untilMs));
  const names = marks.map(
    ({ op, lane }) => lane ?? recipientOf(history, op) ?? `process ${history.processAt(op)}`,
  );
  const lanes: Lane[] = [
    { name: 'faults', spans: faults, faults: [] },
    ...[...new Set(names)].sort(naturalOrder).map((name) => ({
      name,
      spans: operations.filter((_, i) => names[i] === name),
      faults: faults.filter((_, i) => hitNodes(chosen.drawn[i]!).includes(name)),
    })),
    { name: 'state', spans: linearization ? stateSpans(linearization) : [], faults: [] },
  ].filter(({ spans }) => spans.length > 0);
  const omitted = [
    ...(omittedCount > 0 ? [plural(omittedCount, 'other operation')] : []),
    ...(chosen.omittedCount > 0 ? [othersText(chosen.omittedCount, source.faults)] : []),
  ];
  return {
    title: scene.title,
    drawings: SCREENS.map((screen) => layOut(lanes, screen)),
    notes: omitted.length === 0 ? notes : [...notes, `The picture omits ${omitted.join(' and ')}.`],
  };
}

function operationSpan(mark: Mark, { history, summaries }: ChartSource): Span {
  const { op, tone = 'plain', text = summaries?.get(op) ?? captionOf(history, op) } = mark;
  const [completion, kind] = [history.pairOf(op), history.outcomeOf(op)];
  const momentOf = (event: number) => ({ order: event, ms: history.timeNsAt(event) / NS_PER_MS });
  const error = completion === NONE ? undefined : history.errorAt(completion);
  const outcome =
    kind === 'ok' ? '' : `${OUTCOMES[kind]}${error === undefined ? '' : ` (${plainText(error)})`}`;
  // The text and the table name an operation by its index, so every mark shows that index.
  const name = mark.note?.split(', ').includes(`op ${op}`) ? '' : `op ${op}`;
  const note = [name, mark.note, outcome].filter(Boolean).join(', ');
  const tooltip = `${text}\nprocess ${history.processAt(op)}, ${opReference(history, op)}\n${note}`.trim();
  const until = completion === NONE ? END : momentOf(completion);
  return { kind, op, text, note, tooltip, tone, from: momentOf(op), until };
}

/** Field names lose their quotes, and a long argument leaves room for the result. */
function captionOf(history: History, op: number): string {
  const text = opText(history, op).replaceAll(/(?<=[{,])"(\w+)":/g, '$1:');
  const arrow = text.indexOf(' → ');
  return arrow < 0 ? text : clip(text.slice(0, arrow), REQUEST_CHARS_MAX) + text.slice(arrow);
}

function faultSpan(fault: FaultRecord, events: readonly Moment[], lastMs: number): Span {
  const { nemesis, nodes, atMs, untilMs, effectCount } = fault;
  const momentOf = (ms: number): Moment => {
    const previous = Math.max(-1, ...events.filter((event) => event.ms! <= ms).map(({ order }) => order));
    // Faults take the upper half of the room after an event, and linearization points the lower half.
    return { order: previous + 0.5 + ms / (lastMs + 1) / 2, ms };
  };
  const kind = faultTraits(fault).kind ?? nemesis;
  const [name, preposition] = NOUNS.includes(kind)
    ? [kind, 'of']
    : [`${kind} ${kind === 'power' ? 'failure' : 'fault'}`, 'on'];
  const of = nodes.length === 0 ? '' : ` ${preposition} ${victimsText(fault)}`;
  return {
    ...{ kind: 'fault', op: null, tone: 'plain', note: '', tooltip: faultText(fault) },
    text: `${name}${of} at ${momentText(atMs)}${effectCount > 0 ? '' : ' (no proven effect)'}`,
    from: momentOf(atMs),
    until: untilMs === null || untilMs > lastMs ? END : momentOf(untilMs),
  };
}

/** Each operation takes effect as early as it can: after its invocation, and after the previous point. */
function pointsOf({ order, impossible }: Linearization): Map<number, Moment> {
  const ops = [...order.map(({ op }) => op), impossible];
  const orderAt = (i: number) => Math.max(...ops.slice(0, i + 1)) + (i + 1) / (ops.length + 1) / 2;
  return new Map(ops.map((op, i) => [op, { order: orderAt(i), ms: null }]));
}

function stateSpans(linearization: Linearization): Span[] {
  const points = pointsOf(linearization);
  const changes = linearization.order.filter(({ state }, i, all) => state !== all[i - 1]?.state);
  return changes.map(({ op, state = '' }, i) => ({
    ...{ kind: 'state', op: null, tone: 'plain', text: state, note: '', tooltip: state },
    from: points.get(op)!,
    until: i + 1 < changes.length ? points.get(changes[i + 1]!.op)! : END,
  }));
}
