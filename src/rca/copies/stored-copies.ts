/** Follows the bytes that depend on a value through the files of one node. */
import type { FileCall, FileLoss, ProgramAction } from '../../core/program-action.ts';
import type { Differences, Extent } from './differences.ts';
import { NEVER } from './transfers.ts';

/** `power`: a power failure took the bytes. `name`: it took the file's name. The program did the rest. */
export type Removal = 'power' | 'name' | 'wipe' | 'overwritten' | 'truncated' | 'deleted' | 'replaced';

/** One write of the value. The moments are `NEVER` for what has not happened. */
export interface StoredCopy {
  readonly file: StoredFile;
  readonly written: number;
  /** The program has written through a mapping, at an unknown time up to `written`. */
  readonly isMapped: boolean;
  synced: number;
  removed: number;
  removal: Removal | undefined;
}

interface StoredFile {
  /** The file's latest name. */
  path: string;
  readonly writes: Write[];
}

interface Write extends StoredCopy, Extent {
  readonly bytes: Uint8Array;
  /** The write is durable when this many changes of the file are. */
  readonly changes: number;
}

type Change = Omit<FileCall, 'kind' | 'call'>;

const WHOLE_DISK_SYNCS = ['sync', 'syncfs'];

export class StoredCopies {
  /** In the order of their writes. */
  readonly all: Write[] = [];
  readonly #differences: Differences;
  readonly #byId = new Map<number, StoredFile>();
  readonly #byPath = new Map<string, StoredFile>();

  constructor(differences: Differences) {
    this.#differences = differences;
  }

  /** Takes the node's actions in their order. */
  add(action: ProgramAction, at: number): void {
    if (action.kind === 'wipe') this.#remove(this.all, 'wipe', at);
    else if (action.kind === 'power-loss') this.#onPowerLoss(action.losses, at);
    else if (action.kind === 'mapped-write') this.#onWrite(action, at, true);
    else if (action.kind === 'file' && action.error === undefined) this.#onCall(action, at);
  }

  #onCall(action: FileCall, at: number): void {
    const { call, paths, durableChanges = 0, bytes = 0 } = action;
    if (WHOLE_DISK_SYNCS.includes(call)) markSynced(this.all, at);
    else if (call === 'rename') this.#onRename(paths[0]!, paths[1]!, at);
    else if (call === 'write') this.#onWrite(action, at, false);
    else if (call === 'unlink') {
      this.#remove(this.#byPath.get(paths[0]!)?.writes ?? [], 'deleted', at);
      this.#byPath.delete(paths[0]!);
    } else if (call === 'truncate') {
      const cut = this.#fileOf(action)?.writes.filter(({ to }) => to > bytes);
      this.#remove(cut ?? [], 'truncated', at);
    }
    const durable = this.#fileOf(action)?.writes.filter(({ changes }) => changes <= durableChanges);
    markSynced(durable ?? [], at);
  }

  /** An open file keeps the path under which it was opened, so its id is more reliable. */
  #fileOf({ file: id, paths: [path] }: Change): StoredFile | undefined {
    if (id === undefined) return this.#byPath.get(path!);
    if (!this.#byId.has(id)) {
      const file = { path: path!, writes: [] };
      this.#byId.set(id, file);
      this.#byPath.set(path!, file);
    }
    return this.#byId.get(id);
  }

  #onWrite(action: Change, at: number, isMapped: boolean): void {
    const { offset = 0, data, changes = 0 } = action;
    const file = this.#fileOf(action);
    if (file === undefined || data === undefined) return;
    if (!this.#differences.differsAt(at)) {
      const covered = file.writes.filter(({ from, to }) => from < offset + data.length && to > offset);
      this.#remove(covered, 'overwritten', at);
      return;
    }
    const { from, to } = this.#differences.extentAt(at);
    const place = { from: offset + from, to: offset + to, bytes: data.subarray(from, to), changes };
    const fate = { written: at, synced: NEVER, removed: NEVER, removal: undefined };
    const write: Write = { file, isMapped, ...place, ...fate };
    file.writes.push(write);
    this.all.push(write);
  }

  /** The path may be that of a directory. */
  #onRename(from: string, to: string, at: number): void {
    this.#remove(this.#byPath.get(to)?.writes ?? [], 'replaced', at);
    this.#byPath.delete(to);
    for (const [path, file] of [...this.#byPath]) {
      if (path !== from && !path.startsWith(`${from}/`)) continue;
      file.path = to + path.slice(from.length);
      this.#byPath.delete(path);
      this.#byPath.set(file.path, file);
    }
  }

  #onPowerLoss(losses: readonly FileLoss[], at: number): void {
    const survivors = new Set<Write>();
    const remains = losses.filter((loss) => this.#differences.remainsIn(loss, at));
    // A power failure can also undo a removal, or move a file back to its former name.
    for (const write of this.all) {
      const holder = remains.find(
        (loss) => (loss.isNameLost || this.#byId.get(loss.file ?? -1) === write.file) && holds(loss, write),
      );
      if (holder === undefined || write.removal === 'power' || write.removal === 'wipe') continue;
      survivors.add(write);
      write.file.path = holder.path;
      Object.assign(write, { removed: NEVER, removal: undefined });
    }
    for (const { file: id, isNameLost } of losses) {
      const writes = this.#byId.get(id ?? -1)?.writes.filter(({ removed }) => removed === NEVER) ?? [];
      // What remains after the first write is gone may only depend on the value, as a chained checksum does.
      const lost = survivors.has(writes[0]!) ? writes.filter((each) => !survivors.has(each)) : writes;
      const isSynced = writes[0]?.synced !== NEVER;
      this.#remove(lost, isNameLost && isSynced ? 'name' : 'power', at);
    }
    for (const { file } of survivors) this.#byPath.set(file.path, file);
    markSynced(this.all, at);
  }

  #remove(writes: readonly Write[], removal: Removal, at: number): void {
    for (const write of writes) if (write.removed === NEVER) Object.assign(write, { removed: at, removal });
  }
}

function markSynced(writes: readonly Write[], at: number): void {
  for (const write of writes) if (write.removed === NEVER) write.synced = Math.min(write.synced, at);
}

function holds({ after }: FileLoss, { from, to, bytes }: Write): boolean {
  return after !== null && Buffer.compare(after.subarray(from, to), bytes) === 0;
}
