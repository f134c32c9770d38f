/** What the benchmark needs from an in-memory system, and a store from which most systems are built. */
import type { Completion, Invocation, Key } from '../../../src/index.ts';

export interface Request {
  readonly op: Invocation;
  readonly process: number;
  readonly timeNs: number;
  /** Set on the second execution of a request, which must bypass any deduplication. */
  readonly isRepeat?: true;
}

export interface System {
  /** Executes the request correctly. */
  execute(request: Request): Completion;
  /** Responds as `execute` does, but does not retain the update. */
  lose(request: Request): Completion;
  /** Responds to a read as if the latest change of each key had not happened. */
  readStale?(request: Request): Completion;
  /** Restricts the operations that a defect may affect. Called after the run without a defect. */
  isVictim?(op: Invocation): boolean;
}

/** One operation's view of a store. Values are immutable. */
export interface Transaction<T> {
  get(key?: Key): T;
  set(key: Key | undefined, value: T): void;
}

export type Handler<T> = (request: Request, transaction: Transaction<T>) => Completion;

/** Executes each request as one transaction, which commits if the handler returns `ok`. */
export class SerialStore<T> implements System {
  readonly #initial: T;
  readonly #handler: Handler<T>;
  readonly #current = new Map<Key | undefined, T>();
  readonly #previous = new Map<Key | undefined, T>();

  constructor(initial: T, handler: Handler<T>) {
    this.#initial = initial;
    this.#handler = handler;
  }

  execute(request: Request): Completion {
    const writes = new Map<Key | undefined, T>();
    const completion = this.#respond(request, this.#current, writes);
    if (completion.type !== 'ok') return completion;
    for (const [key, value] of writes) {
      const before = this.#current.get(key) ?? this.#initial;
      if (value === before) continue;
      this.#previous.set(key, before);
      this.#current.set(key, value);
    }
    return completion;
  }

  lose(request: Request): Completion {
    return this.#respond(request, this.#current, new Map());
  }

  readStale(request: Request): Completion {
    return this.#respond(request, this.#previous, new Map());
  }

  #respond(request: Request, values: Map<Key | undefined, T>, writes: Map<Key | undefined, T>): Completion {
    return this.#handler(request, {
      get: (key) => (writes.has(key) ? writes : values).get(key) ?? this.#initial,
      set: (key, value) => writes.set(key, value),
    });
  }
}
