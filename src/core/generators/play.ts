/**
 * Runs a generator against mock clients, so that tests can state exactly what it does. It uses the real
 * interpreter, virtual time, and a function that decides how each operation ends.
 */
import type { Client } from '../client.ts';
import type { Cluster } from '../cluster.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import type { GeneratorLike } from '../generator.ts';
import { History } from '../history/history.ts';
import type { Completion, Invocation } from '../history/op.ts';
import { Interpreter } from '../interpreter.ts';
import type { NodeId } from '../node.ts';
import { PlayTime } from './play-time.ts';

/** How a mock operation ends and how long it takes; null if it never ends. */
export type Ending = (Completion & { readonly latencyNs: number }) | null;

/** The identity of a mock client. */
export interface ClientSeat {
  readonly process: number;
  readonly node: NodeId;
  readonly timeNs: number;
}

/** The mock cluster. Default: two threads, two nodes, and a five-second timeout. */
export interface PlayOptions {
  readonly concurrency?: number;
  readonly seed?: number;
  readonly nodes?: readonly NodeId[];
  readonly opTimeoutMs?: number;
  readonly nemeses?: readonly Nemesis[];
  /** By default every operation is `ok` after ten nanoseconds. */
  readonly end?: (op: Invocation, seat: ClientSeat) => Ending;
}

class PlayClient implements Client {
  readonly #time: PlayTime;
  readonly #seat: Omit<ClientSeat, 'timeNs'>;
  readonly #end: (op: Invocation, seat: ClientSeat) => Ending;

  constructor(
    time: PlayTime,
    seat: Omit<ClientSeat, 'timeNs'>,
    end: (op: Invocation, seat: ClientSeat) => Ending,
  ) {
    this.#time = time;
    this.#seat = seat;
    this.#end = end;
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    const ending = this.#end(op, { ...this.#seat, timeNs: this.#time.nowNs() });
    if (ending === null) return;
    const { latencyNs, ...completion } = ending;
    this.#time.after(latencyNs, () => done(completion));
  }

  close(): void {}
}

function playCluster(time: PlayTime, options: PlayOptions): Cluster {
  const nodes = options.nodes ?? ['n1', 'n2'];
  const end = options.end ?? (() => ({ type: 'ok', latencyNs: 10 }));
  return {
    nodes,
    time,
    view: { nodes: nodes.map((id) => ({ id, state: 'up', role: 'unknown' })) },
    faults: {},
    exits: [],
    client: (process, node) => new PlayClient(time, { process, node }, end),
    ready: () => {},
    heal: () => {},
    close: () => {},
  };
}

/** The history of a finite generator. */
export function play(generator: GeneratorLike, options: PlayOptions = {}): History {
  return playInto(new History(), generator, options);
}

/** Like `play`, for a generator that reads the history while it is recorded. */
export function playInto(history: History, generator: GeneratorLike, options: PlayOptions): History {
  const time = new PlayTime();
  const interpreter = new Interpreter({
    generator,
    concurrency: options.concurrency ?? 2,
    cluster: playCluster(time, options),
    nemeses: options.nemeses ?? [],
    seed: options.seed ?? 1,
    opTimeoutMs: options.opTimeoutMs ?? 5000,
    record: (op) => history.append(op),
  });
  interpreter.start();
  while (!interpreter.finished) time.step();
  return history;
}
