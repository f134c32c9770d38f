/**
 * Records what programs do through the kernel or `Env`, with the call stack and the client operation behind
 * each action. It draws no random number and schedules no event, so a recorded run has the same trace.
 */

import type { NodeId } from '../core/node.ts';
import type { ActionDetail, CallStack, FileCall, FileLoss, ProgramAction } from '../core/program-action.ts';
import { isRecord } from '../core/record.ts';
import { unwrapped } from '../core/sent-message.ts';
import type { SimEvent } from './event-queue.ts';
import type { Inode } from './inode.ts';
import { clientProcessOf, OperationTracker } from './operation-tracker.ts';
import type { Machine } from './process.ts';
import { RenamedFiles } from './renamed-files.ts';

/** The stack of a runtime's running program; undefined if none of its programs is running. */
export type StackSource = () => CallStack | undefined;

type Listener = (action: ProgramAction) => void;

export class ActionLog {
  readonly stackSources: StackSource[] = [];
  readonly operations: OperationTracker;
  readonly renamedFiles = new RenamedFiles();
  readonly #clock: { readonly nowNs: number };
  #listener: Listener;
  readonly #ids = new WeakMap<object, number>();
  #idCount = 0;
  #pinned: CallStack | undefined;
  #historyLength = 0;
  /** The envelope that each event delivers. */
  readonly #envelopes = new WeakMap<SimEvent, object>();
  #lastEnqueued: object | undefined;

  constructor(clock: { readonly nowNs: number }, listener: Listener) {
    this.operations = new OperationTracker(clock);
    this.#clock = clock;
    this.#listener = listener;
  }

  add(node: NodeId, detail: ActionDetail, stack: CallStack = this.stack()): void {
    // A restart does not belong to the operation during which the node has crashed.
    if (detail.kind === 'lifecycle') this.operations.current = undefined;
    const operation = this.operations.current?.operation;
    this.#listener({ ...detail, node, timeNs: this.#clock.nowNs, stack, operation });
  }

  /** Ignores all further actions, which only tear the run down. */
  close(): void {
    this.#listener = () => {};
  }

  /** A number that stands for this object. */
  idOf(object: object): number {
    if (!this.#ids.has(object)) this.#ids.set(object, this.#idCount++);
    return this.#ids.get(object)!;
  }

  // ---- call stacks ------------------------------------------------------------------------------

  stack(): CallStack {
    return (
      this.#pinned ??
      this.stackSources.reduce<CallStack | undefined>((found, of) => found ?? of(), undefined) ??
      []
    );
  }

  /** For a deferred call: the actions of `fn`, which must run no program code, get the present stack. */
  deferred<T>(fn: () => T): () => T {
    const stack = this.stack();
    return () => {
      const outer = this.#pinned;
      this.#pinned = stack;
      try {
        return fn();
      } finally {
        this.#pinned = outer;
      }
    };
  }

  // ---- operations -------------------------------------------------------------------------------

  /** Call for each entry of the history. */
  onHistory(process: number | 'nemesis', type: string): void {
    if (process !== 'nemesis') this.operations.onHistory(this.#historyLength, process, type);
    this.#historyLength++;
    this.add('', { kind: 'history' }, []);
  }

  onTurn(turn: number, event: SimEvent): void {
    this.operations.onTurn(turn, event);
    const envelope = this.#envelopes.get(event);
    if (envelope === undefined) return;
    this.operations.onMessage(envelope, event.process);
    this.add(event.process.machine.id, { kind: 'delivery', id: this.idOf(envelope) }, []);
  }

  // ---- messages on Env --------------------------------------------------------------------------

  /** Call once the network has taken it. `message` is a copy that no program can modify. */
  onMessage(from: Machine, to: Machine, envelope: object, message: unknown): void {
    const { operations } = this;
    const outer = operations.current;
    const client = [from, to].find(({ storage }) => storage === null)?.id;
    if (client === from.id) operations.enterClient(clientProcessOf(client));
    else if (client === to.id) operations.enterReply(clientProcessOf(client));
    operations.save(envelope);
    const isBlocked = this.#lastEnqueued !== envelope;
    // A wrapper may compute its content in a getter, which is lost when a worker sends the recording.
    const content = isRecord(message) && isRecord(message.message) ? unwrapped(message) : message;
    this.add(from.id, {
      kind: 'message',
      id: this.idOf(envelope),
      peer: to.id,
      client,
      message: content,
      isBlocked,
    });
    operations.current = outer;
  }

  onEnqueue(event: SimEvent, envelope: object): void {
    this.#envelopes.set(event, envelope);
    this.#lastEnqueued = envelope;
  }

  // ---- files ------------------------------------------------------------------------------------

  fileFields(inode: Inode): Pick<FileCall, 'file' | 'changes' | 'durableChanges'> {
    return { file: this.idOf(inode), changes: inode.mark, durableChanges: inode.mark - inode.pendingCount };
  }

  /** Call before the disk loses its unsynced data, and the result afterwards. */
  watchDisk({ id, storage }: Machine): () => void {
    const snapshot = () =>
      new Map(storage?.files().map(([path, inode]) => [path, { inode, content: inode.content() }]));
    const directories = () => new Map(storage?.directories());
    const [before, oldDirectories] = [snapshot(), directories()];
    return () => {
      const [after, newDirectories] = [snapshot(), directories()];
      this.renamedFiles.forget([...after.values()].map(({ inode }) => inode));
      const reverted = [...oldDirectories.keys(), ...newDirectories.keys()]
        .filter((path) => oldDirectories.get(path) !== newDirectories.get(path))
        .sort();
      const losses = [...new Set([...before.keys(), ...after.keys()])].flatMap((path): FileLoss[] => {
        const [old, now] = [before.get(path), after.get(path)];
        const isNameLost = old?.inode !== now?.inode;
        if (!isNameLost && isEqual(old!.content, now!.content)) return [];
        const file = old && this.idOf(old.inode);
        const revertedDirectory = reverted.find((each) => isNameLost && path.startsWith(`${each}/`));
        const contents = { before: old?.content ?? null, after: now?.content ?? null };
        return [{ path, file, isNameLost, ...(revertedDirectory && { revertedDirectory }), ...contents }];
      });
      this.add(id, { kind: 'power-loss', losses }, []);
    };
  }
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, i) => byte === other[i]);
}
