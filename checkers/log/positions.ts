/**
 * Computes each message's position in its key's log. Offsets give the order. Transaction markers consume
 * offsets that clients never see, so gaps are closed: a position is the rank of an offset among the observed
 * offsets. Observed offsets come from all polls, including those of failed or indeterminate operations
 * (whatever a consumer received was in the log), and from sends that certainly took effect: the send
 * succeeded, or its message or another from the same transaction was polled.
 */
import { NONE } from '../../src/index.ts';
import { Ints } from './ints.ts';
import type { LogTable, MessageRows } from './log-table.ts';

/** The log of one key. */
export interface KeyLog {
  /** Sorted and distinct. */
  readonly offsets: Float64Array;
  /** By position: the first message observed there. */
  readonly message: Int32Array;
  /** By position: the number of earlier positions that hold committed messages. */
  readonly committedBefore: Int32Array;
}

export class Positions {
  readonly #table: LogTable;
  /** By key code: all observed offsets. */
  #offsets: readonly Float64Array[] = [];
  /** By message: 1 if a successful operation polled it. */
  readonly wasPolled: Uint8Array;
  /** By operation: 1 if all its sends certainly took effect. */
  readonly #tookEffect: Uint8Array;
  /** By message: its first and last position; `NONE` if it was never observed at one. */
  readonly first: Int32Array;
  readonly last: Int32Array;
  /** By key code. */
  readonly logs: readonly KeyLog[];

  constructor(table: LogTable) {
    this.#table = table;
    const { messages } = table;
    this.wasPolled = wasPolledOf(table);
    this.#tookEffect = tookEffectOf(table, this.wasPolled);
    this.first = new Int32Array(messages.count).fill(NONE);
    this.last = new Int32Array(messages.count).fill(NONE);
    this.logs = this.#sorted(this.#seen());
  }

  /** True if the message's send succeeded, or was indeterminate but certainly took effect. */
  isCommitted(message: number): boolean {
    const writer = this.#table.writerOf(message);
    if (writer === NONE) return false;
    if (this.#tookEffect[writer] === 1) return true;
    return this.wasPolled[message] === 1 && this.#table.outcome(writer) === 'info';
  }

  /** A row's position. If its offset is unknown, the position of its message, provided that is unique. */
  ofRow(rows: MessageRows, row: number): number {
    const message = rows.message.at(row);
    const offset = rows.offset.at(row);
    const isSeen = rows === this.#table.polls || this.isCommitted(message);
    if (offset !== NONE && isSeen) return this.#rank(this.#table.messages.keyOf.at(message), offset);
    return this.first[message] === this.last[message] ? this.first[message]! : NONE;
  }

  /** Visits each row whose offset is known and counts as observed. */
  eachObservation(visit: (rows: MessageRows, row: number) => void): void {
    const { sends, polls } = this.#table;
    for (let row = 0; row < sends.count; row++) {
      if (sends.offset.at(row) !== NONE && this.isCommitted(sends.message.at(row))) visit(sends, row);
    }
    for (let row = 0; row < polls.count; row++) {
      if (polls.offset.at(row) !== NONE) visit(polls, row);
    }
  }

  /** By key code: all observed offsets, sorted. */
  #seen(): Float64Array[] {
    const { messages } = this.#table;
    const counts = new Ints();
    for (const _ of messages.keys) counts.push(0);
    const keyOf = (rows: MessageRows, row: number) => messages.keyOf.at(rows.message.at(row));
    this.eachObservation((rows, row) => {
      const key = keyOf(rows, row);
      counts.set(key, counts.at(key) + 1);
    });
    const offsets = messages.keys.map((_, key) => new Float64Array(counts.at(key)));
    counts.view().fill(0);
    this.eachObservation((rows, row) => {
      const key = keyOf(rows, row);
      const at = counts.at(key);
      offsets[key]![at] = rows.offset.at(row);
      counts.set(key, at + 1);
    });
    return offsets.map((list) => distinct(list.sort()));
  }

  #sorted(offsets: readonly Float64Array[]): KeyLog[] {
    const logs = offsets.map((list): KeyLog => {
      const message = new Int32Array(list.length).fill(NONE);
      return { offsets: list, message, committedBefore: new Int32Array(list.length + 1) };
    });
    this.#offsets = offsets;
    this.eachObservation((rows, row) => {
      const message = rows.message.at(row);
      const key = this.#table.messages.keyOf.at(message);
      const rank = this.#rank(key, rows.offset.at(row));
      if (logs[key]!.message[rank] === NONE) logs[key]!.message[rank] = message;
      if (this.first[message] === NONE || rank < this.first[message]!) this.first[message] = rank;
      if (rank > this.last[message]!) this.last[message] = rank;
    });
    for (const { message, committedBefore } of logs) {
      for (let rank = 0; rank < message.length; rank++) {
        committedBefore[rank + 1] = committedBefore[rank]! + (this.isCommitted(message[rank]!) ? 1 : 0);
      }
    }
    return logs;
  }

  #rank(keyCode: number, offset: number): number {
    const offsets = this.#offsets[keyCode]!;
    // Without gaps, the rank is the distance from the first offset.
    const guess = offset - offsets[0]!;
    if (offsets[guess] === offset) return guess;
    let low = 0;
    let high = offsets.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (offsets[middle]! < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function distinct(sorted: Float64Array): Float64Array {
  let count = 0;
  for (let i = 0; i < sorted.length; i++) {
    if (i === 0 || sorted[i] !== sorted[i - 1]) sorted[count++] = sorted[i]!;
  }
  return sorted.slice(0, count);
}

function wasPolledOf(table: LogTable): Uint8Array {
  const wasPolled = new Uint8Array(table.messages.count);
  const { polls } = table;
  for (let row = 0; row < polls.count; row++) {
    if (table.outcome(polls.op.at(row)) === 'ok') wasPolled[polls.message.at(row)] = 1;
  }
  return wasPolled;
}

function tookEffectOf(table: LogTable, wasPolled: Uint8Array): Uint8Array {
  const tookEffect = new Uint8Array(table.count);
  for (let op = 0; op < table.count; op++) if (table.outcome(op) === 'ok') tookEffect[op] = 1;
  const { sends } = table;
  for (let row = 0; row < sends.count; row++) {
    const op = sends.op.at(row);
    const isUnknown = table.isTxn.at(op) === 1 && table.outcome(op) === 'info';
    if (isUnknown && wasPolled[sends.message.at(row)] === 1) tookEffect[op] = 1;
  }
  return tookEffect;
}
