/**
 * A minimal database for admission control to protect: a few connections, each writing one request at a time
 * to disk, behind an unbounded FIFO queue. When the disk is slow the queue grows, and requests are served
 * even after their clients have timed out. This turns a brief slowdown into a long outage.
 */
import type { Env } from '../../../src/index.ts';

const CONNECTIONS = 4;
/** Minimum service time of a request. */
const WORK_MS = 2;
const ROW_BYTES = 64;

/** `count` is the number of requests served in this incarnation, including this one; null on failure. */
export type Served = (count: number | null) => void;

export class Database {
  readonly #env: Pick<Env<never>, 'disk' | 'after'>;
  readonly #row = new Uint8Array(ROW_BYTES);
  readonly #queue: Served[] = [];
  readonly #free = Array.from({ length: CONNECTIONS }, (_, i) => `database-${i}`);
  #count = 0;

  constructor(env: Pick<Env<never>, 'disk' | 'after'>) {
    this.#env = env;
  }

  work(done: Served): void {
    this.#queue.push(done);
    this.#next();
  }

  #next(): void {
    if (this.#queue.length === 0) return;
    const file = this.#free.pop();
    if (file === undefined) return;
    const done = this.#queue.shift()!;
    this.#env.after(WORK_MS, () => {
      this.#env.disk.write(file, 0, this.#row);
      this.#env.disk.sync(file, (error) => {
        this.#free.push(file);
        done(error === null ? ++this.#count : null);
        this.#next();
      });
    });
  }

  get status(): { readonly databaseQueue: number } {
    return { databaseQueue: this.#queue.length };
  }
}
