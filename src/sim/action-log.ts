/**
 * Records what programs do through the kernel, with the call stack and the client operation behind each
 * action. It draws no random number and schedules no event, so a recorded run has the same trace.
 */
import type { NodeId } from '../core/node.ts';
import type { ActionDetail, CallStack, FileCall, FileLoss, ProgramAction } from '../core/program-action.ts';
import type { SimEvent } from './event-queue.ts';
import type { Inode } from './inode.ts';
import type { Machine } from './process.ts';

/** The stack of a runtime's running program; undefined if none of its programs is running. */
export type StackSource = () => CallStack | undefined;

type Listener = (action: ProgramAction) => void;

export class ActionLog {
  readonly stackSources: StackSource[] = [];
  readonly #clock: { readonly nowNs: number };
  #listener: Listener;
  readonly #ids = new WeakMap<object, number>();
  #idCount = 0;
  #pinned: CallStack | undefined;
  #historyLength = 0;
  /** The latest invocation of each client process. */
  readonly #invocations = new Map<number, number>();
  /** The operation behind each turn, and behind the latest data of each sender. */
  readonly #operationOfTurn = new Map<number, number | undefined>();
  readonly #operationOfSender = new WeakMap<object, number | undefined>();
  /** The operation whose data each thread of a native program has read last. */
  readonly #operationOfThread = new WeakMap<object, number | undefined>();
  #thread: object | undefined;
  #turn = 0;

  constructor(clock: { readonly nowNs: number }, listener: Listener) {
    this.#clock = clock;
    this.#listener = listener;
  }

  add(node: NodeId, detail: ActionDetail, stack: CallStack = this.stack()): void {
    const operation = this.#operationOfTurn.get(this.#turn);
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

  /** Call for each entry of the history; with its process if it is the invocation of a client. */
  onHistory(invoker?: number): void {
    if (invoker !== undefined) this.#invocations.set(invoker, this.#historyLength);
    this.#historyLength++;
    this.add('', { kind: 'history' }, []);
  }

  /** The current turn starts the operation of this client process. */
  onInvoke(process: number): void {
    this.#operationOfTurn.set(this.#turn, this.#invocations.get(process));
  }

  onTurn(turn: number, { process, caller, cause }: SimEvent): void {
    const { machine } = process;
    // Otherwise an operation that resets a timer would account for every later heartbeat.
    const isNodeTimer = typeof caller === 'number' && machine.storage !== null && process === machine.process;
    this.#turn = turn;
    if (!isNodeTimer) this.#operationOfTurn.set(turn, this.#operationOfTurn.get(cause));
  }

  /** The current turn runs this thread, whichever event has caused the turn. */
  onThread(thread: object): void {
    this.#thread = thread;
    this.#operationOfTurn.set(this.#turn, this.#operationOfThread.get(thread));
  }

  afterTurn(): void {
    this.#thread = undefined;
    this.#turn = 0;
  }

  /** A packet may arrive through a retransmission that earlier data has started. */
  onSend(sender: object): void {
    this.#operationOfSender.set(sender, this.#operationOfTurn.get(this.#turn));
  }

  onReceive(sender: object): void {
    if (this.#turn !== 0) this.#operationOfTurn.set(this.#turn, this.#operationOfSender.get(sender));
    if (this.#thread) this.#operationOfThread.set(this.#thread, this.#operationOfSender.get(sender));
  }

  // ---- files ------------------------------------------------------------------------------------

  fileFields(inode: Inode): Pick<FileCall, 'file' | 'changes' | 'durableChanges'> {
    return { file: this.idOf(inode), changes: inode.mark, durableChanges: inode.mark - inode.pendingCount };
  }

  /** Call before the disk loses its unsynced data, and the result afterwards. */
  watchDisk({ id, storage }: Machine): () => void {
    const snapshot = () =>
      new Map(storage?.files().map(([path, inode]) => [path, { inode, content: inode.content() }]));
    const before = snapshot();
    return () => {
      const after = snapshot();
      const losses = [...new Set([...before.keys(), ...after.keys()])].flatMap((path): FileLoss[] => {
        const [old, now] = [before.get(path), after.get(path)];
        const isNameLost = old?.inode !== now?.inode;
        if (!isNameLost && isEqual(old!.content, now!.content)) return [];
        const file = old && this.idOf(old.inode);
        return [{ path, file, isNameLost, before: old?.content ?? null, after: now?.content ?? null }];
      });
      this.add(id, { kind: 'power-loss', losses }, []);
    };
  }
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, i) => byte === other[i]);
}
