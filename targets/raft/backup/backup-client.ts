/**
 * Takes backups of a group: asks it who it is, which also says how far the log had come, and then copies the
 * state out of one node that has come so far. Any node will do, and the group goes on meanwhile.
 */
import { BadInputError, type Env, type NodeId, PartStream, Reader, type Timer } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Applied } from '../consensus/commit.ts';
import type { Message, Reply } from '../messages.ts';
import { BackupWriter, type Extent, unrelated } from './backup-file.ts';
import { type CopyRange, readApplied, readCopyRange, writeCopyRequest } from './copy-messages.ts';
import { type Greeting, greet, readGreeting } from './replaceable.ts';

/** Where a backup goes. */
export interface BackupSink {
  /**
   * A copy begins. It may do so again, as its node may fail: what was written before is worth nothing then.
   */
  begin(): void;
  /** The bytes are valid for the call. */
  write(bytes: Uint8Array): void;
  /** Calls back when it can take more; left out: it always can. */
  whenReady?(more: () => void): void;
  /** It is complete; or what is wrong with what was asked for. */
  end(outcome: Extent | BadInputError): void;
}

/** Keeps a backup in memory, piece by piece; an outcome that is an error is thrown. */
export function collected(done: (pieces: readonly Uint8Array[]) => void): BackupSink {
  let pieces: Uint8Array[] = [];
  return {
    begin() {
      pieces = [];
    },
    write: (bytes) => void pieces.push(bytes.slice()),
    end(outcome) {
      if (outcome instanceof BadInputError) throw outcome;
      done(pieces);
    },
  };
}

/** Lanes of the client's callers, beside that of its own requests. */
const LANES = { greeting: 1, copies: 2 } as const;
/** Nodes that have not come far enough, or whose snapshot is damaged, are left alone for so long. */
const PAUSE_MS = 20;
const NAMES = 1e15;

export class BackupClient {
  readonly #env: Env<Message>;
  readonly #greeter: Caller;
  #node: NodeId;
  #copier: Caller;
  /** Copies that were begun. */
  #count = 0;
  #pause: Timer | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#node = node;
    this.#greeter = new Caller(env, node, LANES.greeting);
    this.#copier = new Caller(env, node, LANES.copies);
  }

  /** One at a time. `since`: an earlier backup; then only what came after it. */
  take(sink: BackupSink, since?: Extent): void {
    this.greet((greeting) => {
      if (since === undefined || since.group === greeting.group)
        this.#begin({ sink, greeting, since: since?.index ?? 0 });
      else sink.end(unrelated(since.group, greeting.group));
    });
  }

  /** Asks the group who it is. */
  greet(done: (greeting: Greeting) => void): void {
    const name = this.#env.random.int(NAMES).toString(36);
    this.#greeter.command(greet(name), (answer) => {
      if (answer === null) this.greet(done);
      else done(readGreeting(answer));
    });
  }

  #begin(wanted: Wanted): void {
    this.#count++;
    this.#ask({ wanted, place: 0, copy: null });
  }

  #ask(step: Step): void {
    const { since } = step.wanted;
    const request = writeCopyRequest({ name: String(this.#count), since, place: step.place });
    this.#copier.admin('copy', request, (answer) => this.#onRange(step, readCopyRange(answer!)));
  }

  #onRange({ wanted, place, copy: known }: Step, range: CopyRange | null): void {
    if (range === null && place === 0 && wanted.since > 0) wanted.sink.end(tooOld(wanted));
    else if (range === null || range.index < wanted.greeting.index) this.#startOver(wanted);
    else {
      const copy = known ?? new Copy(wanted, range);
      if (!copy.take(place, range)) this.#startOver(wanted);
      else if (range.next < range.end) this.#askOn({ wanted, place: range.next, copy });
      else copy.end();
    }
  }

  #askOn(step: Step): void {
    const { sink } = step.wanted;
    if (sink.whenReady === undefined) this.#ask(step);
    else sink.whenReady(() => this.#ask(step));
  }

  /** With another node. */
  #startOver(wanted: Wanted): void {
    const { nodes } = this.#env;
    this.#node = nodes[(nodes.indexOf(this.#node) + 1) % nodes.length]!;
    this.#copier = new Caller(this.#env, this.#node, LANES.copies + this.#count);
    this.#pause = this.#env.after(PAUSE_MS, () => this.#begin(wanted));
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#greeter.onReply(from, reply);
    this.#copier.onReply(from, reply);
  }

  cancel(): void {
    this.#greeter.cancel();
    this.#copier.cancel();
    this.#pause?.cancel();
  }
}

interface Wanted {
  readonly sink: BackupSink;
  readonly greeting: Greeting;
  /** Of the log; 0: everything. */
  readonly since: number;
}

interface Step {
  readonly wanted: Wanted;
  readonly place: number;
  /** Null: no node has begun to give one. */
  readonly copy: Copy | null;
}

/** A copy of one node on its way. */
class Copy {
  readonly wanted: Wanted;
  readonly #extent: Extent;
  readonly #writer: BackupWriter;
  readonly #snapshot: PartStream;

  constructor(wanted: Wanted, { stateIndex, index, timeMs }: CopyRange) {
    const { sink, greeting, since } = wanted;
    this.wanted = wanted;
    this.#extent = { group: greeting.group, since, stateIndex, index, timeMs };
    sink.begin();
    const writer = new BackupWriter(this.#extent, (bytes) => sink.write(bytes));
    this.#writer = writer;
    this.#snapshot = new PartStream((part) => writer.state(part));
  }

  /** Takes the range that begins at this place. False: it is not what the node had written. */
  take(place: number, { bytes, sum, next, content }: CopyRange): boolean {
    if (place >= bytes) this.#writer.commands(commandsIn(content));
    else if (content.length === 0 || !this.#snapshot.push(content)) return false;
    return next !== bytes || (this.#snapshot.isWhole && this.#snapshot.sum === sum);
  }

  end(): void {
    this.#writer.end();
    this.wanted.sink.end(this.#extent);
  }
}

function* commandsIn(content: Uint8Array): Iterable<Applied> {
  const reader = new Reader(content);
  while (reader.remaining > 0) yield readApplied(reader);
}

function tooOld({ since }: Wanted): BadInputError {
  const sentence = `the log behind entry ${since} is gone on the nodes: take a whole backup`;
  return new BadInputError('backup-too-old', sentence);
}
