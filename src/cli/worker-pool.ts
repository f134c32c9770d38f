/**
 * Processes of our own that carry out simulated work. Orders are handed out one by one and their answers
 * taken in the order of the orders, so that what comes out does not depend on how many processes there are,
 * or which of them is fast: once an answer is enough, what others already know about later orders is not
 * asked any more. The processes stay for further rounds: a warm one is several times as fast.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import type { WorkerError, WorkerReport } from './worker.ts';

export interface Round<Order, Answer> {
  readonly orders: Iterable<Order>;
  /** Ends the round early. */
  readonly signal?: AbortSignal;
  /** Called for each answer as it comes, whatever its place; also when the round is over. */
  onAnswer?(answer: Answer, order: Order): void;
  /** Takes the answers in the order of the orders. True: that was enough. */
  take(answer: Answer, order: Order): boolean;
}

export interface PoolOptions<Order, Answer> {
  /** Module that calls `carryOut`. */
  readonly module: string;
  readonly size: number;
  /** Left out: a process that dies ends the round, and there is no limit of time. */
  readonly patience?: Patience<Order, Answer>;
  /** What to say where a process died; `order` is what it was at, null at its start. */
  complain(order: Order | null, how: string): Promise<Error>;
}

/** For work that goes on without the answer of a process that died, or never came to an end. */
export interface Patience<Order, Answer> {
  /** So long a process may be at one order before it is ended, milliseconds. `isCold`: it is its first. */
  limitMs(order: Order, isCold: boolean): number;
  /** What stands for the missing answer. */
  answerFor(order: Order, how: string): Promise<Answer>;
}

/** An order in the hands of a process. */
interface Task<Order, Answer> {
  readonly desk: Desk<Order, Answer>;
  readonly order: Order;
  readonly place: number;
  /** Ends the process when it is at it for too long. */
  readonly limit?: NodeJS.Timeout;
}

export class WorkerPool<Order extends object, Answer> {
  readonly #options: PoolOptions<Order, Answer>;
  /** Undefined: it has not said yet that it is ready; null: it has nothing to do. */
  readonly #workers = new Map<ChildProcess, Task<Order, Answer> | null | undefined>();
  /** Those that have answered. */
  readonly #warm = new WeakSet<ChildProcess>();
  #desk: Desk<Order, Answer> | null = null;
  #isEnded = false;

  constructor(options: PoolOptions<Order, Answer>) {
    this.#options = options;
  }

  /** Resolves when an answer was enough, when there are no more, or when the signal is given. */
  async run(round: Round<Order, Answer>): Promise<void> {
    const desk = new Desk(round);
    this.#desk = desk;
    while (this.#workers.size < this.#options.size) this.#hire();
    for (const [worker, task] of this.#workers) if (task === null) this.#assign(worker);
    await desk.finished;
  }

  /** Simulated work leaves nothing behind, so the processes can simply be ended. */
  end(): void {
    this.#isEnded = true;
    for (const [worker, task] of this.#workers) {
      clearTimeout(task?.limit);
      worker.kill('SIGKILL');
    }
  }

  #hire(): void {
    // Whatever a user's module prints must not end up in our outcome.
    const worker = fork(this.#options.module, { stdio: ['ignore', 2, 2, 'ipc'] });
    this.#workers.set(worker, undefined);
    worker.on('message', (report: WorkerReport<Answer>) => this.#hear(worker, report));
    worker.on('error', (error) => void this.#lose(worker, error.message));
    worker.on('exit', (code, signal) => void this.#lose(worker, signal ?? `exit code ${code}`));
  }

  #hear(worker: ChildProcess, report: WorkerReport<Answer>): void {
    if (this.#isEnded) return;
    const task = this.#workers.get(worker);
    clearTimeout(task?.limit);
    if (report.kind !== 'ready') this.#warm.add(worker);
    if (report.kind === 'error') task!.desk.fail(thrownBy(report.error));
    if (report.kind === 'answer') task!.desk.take(report.answer, task!);
    this.#assign(worker);
  }

  #assign(worker: ChildProcess): void {
    const task = this.#desk?.next() ?? null;
    const limitMs = task && this.#options.patience?.limitMs(task.order, !this.#warm.has(worker));
    const limit = limitMs && setTimeout(() => worker.kill('SIGKILL'), limitMs);
    this.#workers.set(worker, task && { ...task, ...(limit && { limit }) });
    if (task !== null) worker.send(task.order);
  }

  async #lose(worker: ChildProcess, how: string): Promise<void> {
    if (this.#isEnded || !this.#workers.has(worker)) return;
    const task = this.#workers.get(worker);
    this.#workers.delete(worker);
    clearTimeout(task?.limit);
    const { patience } = this.#options;
    if (task && patience !== undefined) {
      this.#hire();
      task.desk.take(await patience.answerFor(task.order, how), task);
      return;
    }
    const desk = task?.desk ?? this.#desk;
    desk?.fail(await this.#options.complain(task?.order ?? null, how));
  }
}

/** Where the orders of one round lie, and answers wait for their turn. */
class Desk<Order, Answer> {
  readonly finished: Promise<void>;
  readonly #round: Round<Order, Answer>;
  readonly #orders: Iterator<Order>;
  readonly #early = new Map<number, readonly [Answer, Order]>();
  #given = 0;
  #taken = 0;
  #areAllGiven = false;
  #isOver = false;
  #finish!: () => void;
  #fail!: (thrown: unknown) => void;

  constructor(round: Round<Order, Answer>) {
    this.#round = round;
    this.#orders = round.orders[Symbol.iterator]();
    const end = () => this.#end();
    this.finished = new Promise<void>((resolve, reject) => {
      this.#finish = resolve;
      this.#fail = reject;
    }).finally(() => round.signal?.removeEventListener('abort', end));
    round.signal?.addEventListener('abort', end);
    if (round.signal?.aborted) end();
  }

  next(): Task<Order, Answer> | null {
    if (this.#isOver || this.#areAllGiven) return null;
    const { done, value } = this.#orders.next();
    if (done !== true) return { desk: this, order: value, place: this.#given++ };
    this.#areAllGiven = true;
    if (this.#taken === this.#given) this.#end();
    return null;
  }

  take(answer: Answer, { order, place }: Task<Order, Answer>): void {
    this.#round.onAnswer?.(answer, order);
    this.#early.set(place, [answer, order]);
    while (!this.#isOver && this.#early.has(this.#taken)) {
      const next = this.#early.get(this.#taken)!;
      this.#early.delete(this.#taken);
      this.#taken++;
      if (this.#round.take(...next)) this.#end();
    }
    if (this.#areAllGiven && this.#taken === this.#given) this.#end();
  }

  fail(thrown: unknown): void {
    this.#isOver = true;
    this.#fail(thrown);
  }

  #end(): void {
    this.#isOver = true;
    this.#finish();
  }
}

function thrownBy({ code, message, isBadInput, stack }: WorkerError): Error {
  const error =
    code === null
      ? new Error(message)
      : isBadInput
        ? new BadInputError(code, message)
        : new FaultlineError(code, message);
  error.stack = stack;
  return error;
}
