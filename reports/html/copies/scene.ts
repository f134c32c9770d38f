/** Chooses what the picture of a value's copies shows, and words it. The scene has times, but no pixels. */
import type { Cause } from '../../../src/index.ts';
import { clip, momentText, periodText } from '../format.ts';
import { victimsText } from '../views/bands.ts';

export type Copies = NonNullable<Cause['copies']>;
type CopyLane = Copies['lanes'][number];
type HeldCopy = CopyLane['held'][number];
type Period = CopyLane['down'][number];
type Mark = Copies['marks'][number];
export type Transfer = Copies['transfers'][number];

export type Kind =
  HeldCopy['state'] | Mark['kind'] | 'leader' | 'unpolled' | 'down' | 'fault' | 'missed' | 'absent' | 'gap';

/** A period, which is drawn as a bar, or an instant, which is drawn as a symbol. */
export interface Item extends Period {
  readonly kind: Kind;
  readonly text: string;
  /** Bars of one track share a row. An instant has no track. */
  readonly track?: string;
  /** The label is drawn only if its bar has room for it. */
  readonly isLabelOptional?: boolean;
  /** The message that a `missed` item stands for. */
  readonly transfer?: Transfer;
}

export interface Lane {
  readonly name: string;
  readonly items: readonly Item[];
  /** The faults on the lane's node, which shade the lane. */
  readonly faults: readonly Period[];
}

export interface Scene extends Pick<Copies, 'fromMs' | 'untilMs'> {
  readonly faults: readonly Item[];
  readonly lanes: readonly Lane[];
  readonly transfers: readonly Transfer[];
  /** How many nodes, periods, marks, messages and faults exceed the limits of the picture. */
  readonly omittedCount: number;
}

export const TEXT_CHARS_MAX = 300;
const LANES_MAX = 15;
const TRANSFERS_MAX = 40;
const FAULTS_MAX = 6;
const HELD_MAX = 10;
/** Applies to each other kind of item in a lane, so that many reads cannot displace the bad one. */
const ALIKE_MAX = 4;
const MARK_KINDS: readonly Mark['kind'][] = ['lost', 'acknowledged', 'rejected', 'returned', 'bad-read'];
const STATES = { memory: 'in memory', written: 'not synced', durable: 'durable' } as const;

export function sceneOf(copies: Copies): Scene {
  const { fromMs, untilMs } = copies;
  let omittedCount = 0;
  // The two ends of a list show how the value spread, and what led to the anomaly.
  const limited = <T>(all: readonly T[], max: number): readonly T[] => {
    omittedCount += Math.max(0, all.length - max);
    return all.length <= max ? all : [...all.slice(0, max / 2), ...all.slice(-max / 2)];
  };
  const isShown = (period: Period): boolean =>
    period.fromMs <= untilMs && (period.untilMs ?? untilMs) >= fromMs;
  const chosen = chosenLanes(copies);
  const nodes = new Set(chosen.map(({ node }) => node));
  omittedCount += copies.lanes.length - chosen.length;
  omittedCount += copies.marks.filter(({ node }) => !nodes.has(node)).length;
  const transfers = limited(
    copies.transfers.filter(({ from, to }) => from !== to && nodes.has(from) && nodes.has(to)),
    TRANSFERS_MAX,
  );
  const faults = limited(copies.faults.filter(isShown), FAULTS_MAX);
  const lanes = chosen.map((lane): Lane => {
    const { node } = lane;
    const marks = copies.marks.filter((mark) => mark.node === node);
    const missed = transfers.filter(({ to, receivedMs }) => to === node && receivedMs === null);
    const items = [
      ...limited(lane.leader.filter(isShown), ALIKE_MAX).flatMap(leaderItems).filter(isShown),
      ...limited(lane.down.filter(isShown), ALIKE_MAX).map((each) => bar('down', 'down', 'role', each)),
      ...heldItems(limited(lane.held.filter(isShown), HELD_MAX)),
      ...missed.map(missedItem),
      ...MARK_KINDS.flatMap((kind) =>
        limited(
          marks.filter((mark) => mark.kind === kind),
          ALIKE_MAX,
        ),
      ).map(({ kind, text, atMs }) => instant(kind, text, atMs)),
    ];
    const hasSeenValue =
      lane.held.length > 0 ||
      marks.some(({ kind }) => kind !== 'bad-read' && kind !== 'rejected') ||
      copies.transfers.some(({ to, receivedMs }) => to === node && receivedMs !== null);
    if (!hasSeenValue) items.push(instant('absent', 'never received the value', untilMs));
    return { name: node, items, faults: faults.filter((fault) => fault.nodes.includes(node)) };
  });
  const faultItems = faults.map((fault) =>
    bar('fault', [fault.name, victimsText(fault)].filter(Boolean).join(': '), 'fault', fault),
  );
  return { fromMs, untilMs, faults: faultItems, lanes, transfers, omittedCount };
}

/** In a large cluster, the nodes that served the anomaly or held the value keep their lanes. */
function chosenLanes({ lanes, marks }: Copies): CopyLane[] {
  const marked = new Set(
    marks.filter(({ kind }) => kind !== 'returned' && kind !== 'lost').map(({ node }) => node),
  );
  const rankOf = ({ node, held }: CopyLane): number => (marked.has(node) ? 2 : Number(held.length > 0));
  const kept = new Set(lanes.toSorted((a, b) => rankOf(b) - rankOf(a)).slice(0, LANES_MAX));
  return lanes.filter((lane) => kept.has(lane));
}

/** A node may have begun or stopped leading at any time between two polls. */
function leaderItems({ fromMs, untilMs, earliestMs, lastSeenMs }: CopyLane['leader'][number]): Item[] {
  const unpolled = (period: Period): Item => ({
    ...bar('unpolled', 'role unknown', 'role', period),
    isLabelOptional: true,
  });
  return [
    ...(earliestMs === undefined ? [] : [unpolled({ fromMs: earliestMs, untilMs: fromMs })]),
    bar('leader', 'leader', 'role', { fromMs, untilMs: lastSeenMs ?? untilMs }),
    ...(lastSeenMs === undefined ? [] : [unpolled({ fromMs: lastSeenMs, untilMs })]),
  ];
}

/** A file's `written` period may continue after the sync, but "not synced" is true only until then. */
function heldItems(held: readonly HeldCopy[]): Item[] {
  const items = held.flatMap((copy): Item[] => {
    const { state, file = 'a file', fromMs, untilMs } = copy;
    if (state === 'memory') return [bar(state, STATES[state], 'memory', copy)];
    const item = bar(state, `${clip(file, TEXT_CHARS_MAX)}: ${STATES[state]}`, `file ${file}`, copy);
    const syncs = held
      .filter((other) => state === 'written' && other.state === 'durable' && other.file === copy.file)
      .filter((other) => other.fromMs <= (untilMs ?? Infinity) && (other.untilMs ?? Infinity) > fromMs);
    const syncMs = Math.min(...syncs.map((sync) => sync.fromMs));
    if (syncMs <= fromMs) return [];
    // The durable bar that follows names the file.
    return [syncs.length === 0 ? item : { ...item, untilMs: syncMs, isLabelOptional: true }];
  });
  return items.sort((a, b) => Number(b.kind === 'memory') - Number(a.kind === 'memory'));
}

function missedItem(transfer: Transfer): Item {
  return { ...instant('missed', `message from ${transfer.from} not received`, transfer.sentMs), transfer };
}

function bar(kind: Kind, text: string, track: string, { fromMs, untilMs }: Period): Item {
  return { kind, text, track, fromMs, untilMs: untilMs === null ? null : Math.max(fromMs, untilMs) };
}

function instant(kind: Kind, text: string, atMs: number): Item {
  return { kind, text, fromMs: atMs, untilMs: atMs };
}

/** An item with its times, for its tooltip and for the text alternative. */
export function itemText({ kind, text, fromMs, untilMs }: Item): string {
  const when = untilMs === null ? `from ${momentText(fromMs)}` : periodText(fromMs, untilMs);
  const what = `${kind === 'bad-read' ? 'bad read: ' : ''}${clip(text, 2 * TEXT_CHARS_MAX)}`;
  return kind === 'absent' ? what : `${what} ${when}`;
}
