/**
 * Wraps a state machine so that its entire state can be replaced online, for restoring a backup. The new
 * state is staged on every node in parts, each an ordinary command, and a final command swaps it in
 * atomically. An abandoned restore changes nothing.
 *
 * The wrapper also stores the group's name, which identifies the source of a backup.
 */
import { type Capture, Reader, Writer } from '../../../src/index.ts';
import type { StateMachine } from '../state-machine.ts';
import { BufferedCapture } from './buffered-capture.ts';

/** No command of the inner state machine may start with this byte. A capture part that does is escaped. */
const RESERVED_TAG = 255;
const COMMAND = { identify: 0, stage: 1, replace: 2 } as const;
const PART = { head: 0, staged: 1, escaped: 2 } as const;

/** The response to `identify`. */
export interface GroupIdentity {
  readonly group: string;
  /** Every command acknowledged before the request has a lower log index. */
  readonly index: number;
  /** The group has applied commands, so a restore could overwrite data. */
  readonly isUsed: boolean;
}

export class Replaceable implements StateMachine {
  readonly #inner: StateMachine;
  #group = '';
  #isUsed = false;
  /** The restore in progress and its staged parts. */
  #restoreId = '';
  #staged: Uint8Array[] = [];
  #stagedBytes = 0;
  #capture: BufferedCapture | null = null;
  readonly #writer = new Writer();

  constructor(inner: StateMachine) {
    this.#inner = inner;
  }

  get sizeBytes(): number {
    return this.#inner.sizeBytes + this.#stagedBytes;
  }

  query(query: Uint8Array): Uint8Array {
    return this.#inner.query(query);
  }

  apply(command: Uint8Array, index: number): Uint8Array {
    if (command[0] !== RESERVED_TAG) {
      this.#isUsed = true;
      return this.#inner.apply(command, index);
    }
    const reader = new Reader(command, 2);
    if (command[1] === COMMAND.identify) return this.#identify(reader.string(), index);
    const restoreId = reader.string();
    const count = reader.varint();
    const isDone =
      command[1] === COMMAND.stage
        ? this.#stage(restoreId, count, reader.rest())
        : this.#replace(restoreId, count);
    return Uint8Array.of(isDone ? 1 : 0);
  }

  /** The first request names the group. */
  #identify(name: string, index: number): Uint8Array {
    this.#group ||= name;
    return this.#writer.clear().string(this.#group).varint(index).bool(this.#isUsed).bytesCopy();
  }

  /** Part 0 discards the parts of any other restore. */
  #stage(restoreId: string, ordinal: number, part: Uint8Array): boolean {
    if (ordinal === 0) this.#unstage(restoreId);
    if (restoreId !== this.#restoreId || ordinal !== this.#staged.length) return false;
    this.#staged.push(part);
    this.#stagedBytes += part.length;
    return true;
  }

  #unstage(restoreId: string): void {
    this.#restoreId = restoreId;
    this.#staged = [];
    this.#stagedBytes = 0;
  }

  #replace(restoreId: string, count: number): boolean {
    if (restoreId !== this.#restoreId || count !== this.#staged.length) return false;
    this.#capture?.bufferRest();
    this.#inner.clear();
    for (const part of this.#staged) this.#inner.restore(part);
    this.#unstage('');
    this.#isUsed = true;
    return true;
  }

  // ---- captures ---------------------------------------------------------------------------------

  capture(index: number, since: number): Capture {
    const head = this.#writer.clear().u8(RESERVED_TAG).u8(PART.head).string(this.#group).bool(this.#isUsed);
    const parts = [head.string(this.#restoreId).bytesCopy()];
    for (const part of this.#staged)
      parts.push(this.#writer.clear().u8(RESERVED_TAG).u8(PART.staged).raw(part).bytesCopy());
    this.#capture = new BufferedCapture(parts, escaped(this.#inner.capture(index, since)));
    return this.#capture;
  }

  clear(): void {
    this.#capture?.bufferRest();
    this.#group = '';
    this.#isUsed = false;
    this.#unstage('');
    this.#inner.clear();
  }

  restore(part: Uint8Array): void {
    if (part[0] !== RESERVED_TAG) this.#inner.restore(part);
    else if (part[1] === PART.escaped) this.#inner.restore(part.subarray(2));
    else if (part[1] === PART.staged) this.#stage(this.#restoreId, this.#staged.length, part.slice(2));
    else {
      const reader = new Reader(part, 2);
      this.#group = reader.string();
      this.#isUsed = reader.bool();
      this.#unstage(reader.string());
    }
  }
}

function escaped(inner: Capture): Capture {
  return {
    get since() {
      return inner.since;
    },
    next() {
      const part = inner.next();
      if (part?.[0] !== RESERVED_TAG) return part;
      return new Writer(part.length + 2).u8(RESERVED_TAG).u8(PART.escaped).raw(part).bytesView();
    },
    close: () => inner.close(),
  };
}

/** A command that returns the group's identity. An unnamed group adopts `name`. */
export function identify(name: string): Uint8Array {
  return new Writer(32).u8(RESERVED_TAG).u8(COMMAND.identify).string(name).bytesCopy();
}

/** Whom a command is for: the inner state machine, or the wrapper. Only `replace` changes the former. */
export function kindOf(command: Uint8Array): 'inner' | 'replace' | 'wrapper' {
  if (command[0] !== RESERVED_TAG) return 'inner';
  return command[1] === COMMAND.replace ? 'replace' : 'wrapper';
}

export function readIdentity(response: Uint8Array): GroupIdentity {
  const reader = new Reader(response);
  return { group: reader.string(), index: reader.varint(), isUsed: reader.bool() };
}

/** A command that stages one part of a new state. The response is 0 if another restore has started. */
export function stage(restoreId: string, ordinal: number, part: Uint8Array): Uint8Array {
  return new Writer(part.length + 64)
    .u8(RESERVED_TAG)
    .u8(COMMAND.stage)
    .string(restoreId)
    .varint(ordinal)
    .raw(part)
    .bytesCopy();
}

/** A command that replaces the state with the `count` staged parts. It responds like `stage`. */
export function replace(restoreId: string, count: number): Uint8Array {
  return new Writer(64).u8(RESERVED_TAG).u8(COMMAND.replace).string(restoreId).varint(count).bytesCopy();
}
