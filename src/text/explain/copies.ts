/** The copies of a value as console text: one line for each node. */
import { terminalLine } from '../../core/escaping/terminal-text.ts';
import { clipped } from '../../core/wording.ts';
import type { Copies, CopyLane, CopyMark, CopyPeriod, HeldCopy, LeaderClaim } from '../../views/copies.ts';
import { moment, plural } from '../format.ts';

interface Phrase {
  readonly atMs: number;
  readonly text: string;
  /** The phrase stays when its list is abridged. */
  readonly isEssential?: boolean;
}

const TEXT_CHARS_MAX = 120;
/** A longer name overflows its column. */
const NODE_WIDTH_MAX = 24;
const NODES_MAX = 99;
const HELD_MAX = 100;
/** A longer list keeps its first and last entries, which show how the value arrived and what became of it. */
const PHRASES_MAX = 10;
const PERIODS_MAX = 4;

/** The terminal wraps a long line under its second column. */
export function copiesLines(copies: Copies): string[] {
  const lanes = copies.lanes.slice(0, NODES_MAX);
  const width = Math.min(NODE_WIDTH_MAX, Math.max(0, ...lanes.map(({ node }) => printable(node).length)));
  return [
    `Where each node held ${printable(copies.write)}, until ${time(copies.untilMs)}:`,
    ...lanes.map((lane) => `  ${printable(lane.node).padEnd(width)}  ${laneText(lane, copies)}`),
  ];
}

function laneText({ node, held, leader, down }: CopyLane, copies: Copies): string {
  const marks = copies.marks.filter((mark) => mark.node === node);
  const incoming = copies.transfers.filter(({ to }) => to === node);
  const hasSeenValue =
    held.length > 0 ||
    marks.some(({ kind }) => kind !== 'bad-read' && kind !== 'rejected') ||
    incoming.some(({ receivedMs }) => receivedMs !== null);
  const firstMissed = incoming.filter(({ receivedMs }) => receivedMs === null).slice(0, 1);
  const phrases = [
    ...held.slice(0, HELD_MAX).flatMap((copy) => heldPhrases(copy, held, marks)),
    ...firstMissed.map(({ from, sentMs }) =>
      phrase(`missed the message that ${printable(from)} sent`, sentMs),
    ),
    ...markPhrases(marks),
  ].sort((a, b) => a.atMs - b.atMs);
  const periodsText = (periods: readonly CopyPeriod[]): string =>
    abridged(periods.map(periodPhrase), PERIODS_MAX);
  return [
    [!hasSeenValue && 'had not received it', abridged(phrases, PHRASES_MAX)].filter(Boolean).join(', '),
    leader.length > 0 && `leader ${periodsText(leader)}`,
    down.length > 0 && `down ${periodsText(down)}`,
  ]
    .filter(Boolean)
    .join('; ');
}

function heldPhrases(copy: HeldCopy, held: readonly HeldCopy[], marks: readonly CopyMark[]): Phrase[] {
  const { state, fromMs, untilMs } = copy;
  const file = printable(copy.file ?? 'a file');
  const isSynced =
    state === 'written' &&
    held.some(
      (other) =>
        other.state === 'durable' &&
        other.file === copy.file &&
        other.fromMs <= (untilMs ?? Infinity) &&
        (other.untilMs ?? Infinity) > fromMs,
    );
  // A later copy in memory may come from the node's own disk, so it is not called received.
  const isFirst = !held.some((other) => other.fromMs < fromMs);
  const start = {
    memory: phrase(isFirst ? 'received' : 'in memory again', fromMs),
    written: phrase(
      `${copy.isMapped ? 'had written' : 'wrote'} ${file}`,
      fromMs,
      isSynced ? '' : ', not synced',
    ),
    durable: phrase(`synced ${file}`, fromMs),
  }[state];
  if (untilMs === null || isSynced || marks.some(({ kind, atMs }) => kind === 'lost' && atMs === untilMs))
    return [start];
  return [start, phrase(`gone from ${state === 'memory' ? 'memory' : file}`, untilMs)];
}

/** Of the reads that returned the value, the last says most: the value was still there. */
function markPhrases(marks: readonly CopyMark[]): Phrase[] {
  const reads = marks.filter(({ kind }) => kind === 'returned');
  const earlier = reads.length > 1 ? ` (and ${plural(reads.length - 1, 'earlier read')})` : '';
  const remarks: Partial<Record<CopyMark['kind'], string>> = {
    returned: earlier,
    'bad-read': ' (the bad read)',
  };
  const essential = ['acknowledged', 'bad-read'].map((kind) => marks.find((mark) => mark.kind === kind));
  return marks
    .filter((mark) => mark.kind !== 'returned' || mark === reads.at(-1))
    .map((mark) => ({
      ...phrase(printable(mark.text), mark.atMs, remarks[mark.kind]),
      isEssential: essential.includes(mark),
    }));
}

function phrase(what: string, atMs: number, remark: string = ''): Phrase {
  return { atMs, text: `${what} at ${time(atMs)}${remark}` };
}

function periodPhrase(period: LeaderClaim): Phrase {
  const { fromMs, earliestMs } = period;
  const start = earliestMs === undefined ? '' : `some time between ${time(earliestMs)} and `;
  return { atMs: fromMs, text: `from ${start}${time(fromMs)}${endText(period)}` };
}

function endText({ untilMs, lastSeenMs }: LeaderClaim): string {
  if (lastSeenMs !== undefined) return ` until at least ${time(lastSeenMs)} (the last poll that saw it lead)`;
  return untilMs === null ? '' : ` to ${time(untilMs)}`;
}

function abridged(phrases: readonly Phrase[], max: number): string {
  return phrases
    .map(({ text, isEssential }, i) =>
      isEssential || i < max / 2 || i >= phrases.length - max / 2 ? text : '…',
    )
    .filter((text, i, texts) => text !== '…' || texts[i - 1] !== '…')
    .join(', ');
}

function time(ms: number): string {
  return moment(ms * 1e6);
}

/** Escapes before the terminal does, because the escapes count towards the width of a column. */
function printable(text: string): string {
  return terminalLine(clipped(text, TEXT_CHARS_MAX));
}
