/**
 * Takes online backups. It first commits an `identify` command, which returns the group's name and a log
 * index, and then downloads the state from any node that has applied that index.
 */
import { BadInputError, type Env, type NodeId, PartStream, Reader, type Timer } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Applied } from '../consensus/apply.ts';
import type { Message, Reply } from '../messages.ts';
import { BackupWriter, type Extent, unrelated } from './backup-file.ts';
import { type CopyRange, readApplied, readCopyRange, writeCopyRequest } from './copy-messages.ts';
import { type GroupIdentity, identify, readIdentity } from './replaceable.ts';

/** The destination of a backup. */
export interface BackupSink {
  /** A download starts. This is called again if its node fails; discard what was written before. */
  begin(): void;
  /** The bytes are valid only during the call. */
  write(bytes: Uint8Array): void;
  /** Backpressure: calls back when the sink can take more. Omit it if the sink is always ready. */
  whenReady?(more: () => void): void;
  /** Called with the extent of the complete backup, or with the reason why the request is invalid. */
  end(outcome: Extent | BadInputError): void;
}

/** A sink that collects the backup in memory. It throws if the backup fails. */
export function memorySink(done: (pieces: readonly Uint8Array[]) => void): BackupSink {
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

/** Caller lanes. Lane 0 is left for the client's own requests. */
export const LANES = { identity: 1, copies: 2, restore: 3 } as const;
/** Delay before trying the next node, if one is behind or has a corrupt snapshot. */
const PAUSE_MS = 20;
const NAME_COUNT = 1e15;

export class BackupClient {
  readonly #env: Env<Message>;
  readonly #identifier: Caller;
  #node: NodeId;
  #copier: Caller;
  /** The number of downloads started. */
  #count = 0;
  #pause: Timer | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#node = node;
    this.#identifier = new Caller(env, node, LANES.identity);
    this.#copier = new Caller(env, node, LANES.copies);
  }

  /** Takes one backup at a time. With `since`, an earlier backup, it is incremental. */
  take(sink: BackupSink, since?: Extent): void {
    this.identify((identity) => {
      if (since === undefined || since.group === identity.group)
        this.#begin({ sink, identity, since: since?.index ?? 0 });
      else sink.end(unrelated(since.group, identity.group));
    });
  }

  /** Fetches the group's identity, and names the group if it has no name yet. */
  identify(done: (identity: GroupIdentity) => void): void {
    const name = this.#env.random.int(NAME_COUNT).toString(36);
    this.#identifier.command(identify(name), (response) => {
      if (response === null) this.identify(done);
      else done(readIdentity(response));
    });
  }

  #begin(job: BackupJob): void {
    this.#count++;
    this.#request({ job, position: 0, download: null });
  }

  #request(step: Step): void {
    const { since } = step.job;
    const request = writeCopyRequest({ name: String(this.#count), since, position: step.position });
    this.#copier.admin('copy', request, (response) => this.#onRange(step, readCopyRange(response!)));
  }

  #onRange({ job, position, download: known }: Step, range: CopyRange | null): void {
    if (range === null && position === 0 && job.since > 0) job.sink.end(tooOld(job));
    else if (range === null || range.index < job.identity.index) this.#retryOnNextNode(job);
    else {
      const download = known ?? new Download(job, range);
      if (!download.take(position, range)) this.#retryOnNextNode(job);
      else if (range.next < range.end) this.#requestNext({ job, position: range.next, download });
      else download.end();
    }
  }

  #requestNext(step: Step): void {
    const { sink } = step.job;
    if (sink.whenReady === undefined) this.#request(step);
    else sink.whenReady(() => this.#request(step));
  }

  #retryOnNextNode(job: BackupJob): void {
    const { nodes } = this.#env;
    this.#node = nodes[(nodes.indexOf(this.#node) + 1) % nodes.length]!;
    this.#copier.cancel();
    const lane = LANES.copies + this.#count;
    // A restore in the same lane could take a late reply to a download for its own.
    this.#copier = new Caller(this.#env, this.#node, lane === LANES.restore ? -lane : lane);
    this.#pause = this.#env.after(PAUSE_MS, () => this.#begin(job));
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#identifier.onReply(from, reply);
    this.#copier.onReply(from, reply);
  }

  cancel(): void {
    this.#identifier.cancel();
    this.#copier.cancel();
    this.#pause?.cancel();
  }
}

interface BackupJob {
  readonly sink: BackupSink;
  readonly identity: GroupIdentity;
  /** The log index after which an incremental backup starts, or 0 for a full backup. */
  readonly since: number;
}

interface Step {
  readonly job: BackupJob;
  readonly position: number;
  /** Null until the first range has arrived. */
  readonly download: Download | null;
}

/** A download in progress from one node. */
class Download {
  readonly job: BackupJob;
  readonly #extent: Extent;
  readonly #writer: BackupWriter;
  readonly #snapshot: PartStream;

  constructor(job: BackupJob, { stateIndex, index, timeMs }: CopyRange) {
    const { sink, identity, since } = job;
    this.job = job;
    this.#extent = { group: identity.group, since, stateIndex, index, timeMs };
    sink.begin();
    const writer = new BackupWriter(this.#extent, (bytes) => sink.write(bytes));
    this.#writer = writer;
    this.#snapshot = new PartStream((part) => writer.state(part));
  }

  /** Consumes the range at `position`. Returns false if it fails verification. */
  take(position: number, { bytes, sum, next, content }: CopyRange): boolean {
    if (position >= bytes) this.#writer.commands(commandsIn(content));
    else if (content.length === 0 || !this.#snapshot.push(content)) return false;
    return next !== bytes || (this.#snapshot.isWhole && this.#snapshot.sum === sum);
  }

  end(): void {
    this.#writer.end();
    this.job.sink.end(this.#extent);
  }
}

function* commandsIn(content: Uint8Array): Iterable<Applied> {
  const reader = new Reader(content);
  while (reader.remaining > 0) yield readApplied(reader);
}

function tooOld({ since }: BackupJob): BadInputError {
  const message = `the log after entry ${since} has been compacted: take a full backup`;
  return new BadInputError('backup-too-old', message);
}
