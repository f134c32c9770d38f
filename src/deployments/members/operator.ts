/**
 * Removes and adds members as an operator would: one change at a time, retried until the system confirms it.
 * It is an ordinary client program, so it works on every deployment and runs on virtual time in the
 * simulator.
 */
import type { Client } from '../../core/client.ts';
import type { Effect } from '../../core/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { Env, Timer } from '../../env/env.ts';
import type { ClientFactory, ClientProgram } from '../../target/target.ts';

/** Starts a client program with its own `Env` under this name; it talks to `node` first. */
export type OpenClient = <M>(name: string, factory: ClientFactory<M>, node: NodeId) => Client;

export type Wish = 'leave' | 'join';

/** How changes are requested. */
export interface Attempts {
  /** The client of one attempt, which gets the `Wish` as its operation and the node as its value. */
  open(name: string, via: NodeId): Client;
  /** After this long without a response, another node is tried. Default: no limit. */
  readonly timeoutMs?: number;
  /** The delay before retrying a change that was rejected because of an election or another change. */
  readonly pauseMs: number;
}

type OperatorEnv = Pick<Env<unknown>, 'nodes' | 'monotonic' | 'after' | 'log'>;

interface Change {
  readonly node: NodeId;
  readonly wish: Wish;
  readonly sinceMs: number;
  /** Null until the system has confirmed it. */
  tookMs: number | null;
}

/** The latest request, and its callback. */
interface PendingRequest {
  readonly wish: Wish;
  readonly nodes: readonly NodeId[];
  readonly changes: readonly Change[];
  readonly timer: Timer;
  readonly done: (completion: Completion) => void;
}

export class Operator implements ClientProgram<unknown> {
  readonly #env: OperatorEnv;
  readonly #attempts: Attempts;
  /** The latest change of each node, in execution order. */
  readonly #changes = new Map<NodeId, Change>();
  /** Completed changes that have not been reported yet. */
  #news: Change[] = [];
  /**
   * The change in flight and its current client. It is completed even if the opposite is wanted by then,
   * because a change without a response may still take effect.
   */
  #change: Change | null = null;
  #client: Client | null = null;
  #timer: Timer | null = null;
  #attemptCount = 0;
  #order: PendingRequest | null = null;

  constructor(env: OperatorEnv, attempts: Attempts) {
    this.#env = env;
    this.#attempts = attempts;
  }

  /** The nodes that have been asked to leave, and have not rejoined. */
  get unsettled(): readonly NodeId[] {
    const open = [...this.#changes.values()].filter(
      ({ wish, tookMs }) => wish === 'leave' || tookMs === null,
    );
    return open.map(({ node }) => node);
  }

  get away(): readonly NodeId[] {
    const gone = [...this.#changes.values()].filter(
      ({ wish, tookMs }) => wish === 'leave' && tookMs !== null,
    );
    return gone.map(({ node }) => node);
  }

  invoke({ f, value }: Invocation, done: (completion: Completion) => void): void {
    const { nodes, waitMs } = value as { nodes: readonly NodeId[]; waitMs: number };
    const wish = f as Wish;
    // A run that ends early leaves a request behind, whose timer would cut this one short.
    this.#order?.timer.cancel();
    const changes = nodes.flatMap((node) => this.#wanted(node, wish) ?? []);
    this.#order = { wish, nodes, changes, done, timer: this.#env.after(waitMs, () => this.#answer()) };
    this.#goOn();
    this.#answerIfDone();
  }

  onMessage(): void {}

  close(): void {
    this.#order?.timer.cancel();
    this.#giveUp();
  }

  /** The change that leads to that state; undefined for a node that has never left. */
  #wanted(node: NodeId, wish: Wish): Change | undefined {
    const last = this.#changes.get(node);
    if (last?.wish === wish || (last === undefined && wish === 'join')) return last;
    const change = { node, wish, sinceMs: this.#env.monotonic(), tookMs: null };
    this.#changes.delete(node);
    this.#changes.set(node, change);
    return change;
  }

  // ---- one change after another -----------------------------------------------------------------

  #goOn(): void {
    if (this.#change !== null) return;
    this.#change = [...this.#changes.values()].find(({ tookMs }) => tookMs === null) ?? null;
    if (this.#change !== null) this.#ask(this.#change);
  }

  #ask(change: Change): void {
    const others = this.#env.nodes.filter((node) => node !== change.node && !this.away.includes(node));
    const via = others[this.#attemptCount % others.length] ?? change.node;
    const { open, timeoutMs } = this.#attempts;
    const client = open(`m${this.#attemptCount++}`, via);
    this.#client = client;
    if (timeoutMs !== undefined) this.#timer = this.#env.after(timeoutMs, () => this.#again('no answer'));
    try {
      client.invoke({ f: change.wish, value: change.node }, ({ type, error }) => {
        if (this.#client !== client) return;
        if (type === 'ok') this.#finish(change);
        else this.#again(error ?? type);
      });
    } catch (error) {
      this.#again(messageOf(error));
    }
  }

  #again(reason: string): void {
    const { node, wish } = this.#change!;
    this.#env.log({ name: 'not-changed', node, wish, reason });
    this.#giveUp();
    this.#timer = this.#env.after(this.#attempts.pauseMs, () => this.#ask(this.#change!));
  }

  #finish(change: Change): void {
    change.tookMs = Math.round(this.#env.monotonic() - change.sinceMs);
    this.#env.log({ name: 'changed', node: change.node, wish: change.wish, tookMs: change.tookMs });
    this.#news.push(change);
    this.#giveUp();
    this.#change = null;
    this.#goOn();
    this.#answerIfDone();
  }

  /** Abandons the current attempt. */
  #giveUp(): void {
    this.#timer?.cancel();
    this.#client?.close();
    this.#client = null;
  }

  // ---- results ----------------------------------------------------------------------------------

  #answerIfDone(): void {
    if (this.#order?.changes.every(({ tookMs }) => tookMs !== null)) this.#answer();
  }

  #answer(): void {
    const { wish, nodes, changes, timer, done } = this.#order!;
    this.#order = null;
    timer.cancel();
    const unanswered = changes.filter(({ tookMs }) => tookMs === null).map(({ node }) => node);
    // The fault ends only when all nodes have rejoined; its evidence is reported then.
    if (wish === 'join' && unanswered.length > 0)
      done({ type: 'ok', value: { count: 0, evidence: { unanswered }, error: 'timeout' } satisfies Effect });
    else done({ type: 'ok', value: effectOf(this.#reported(nodes), unanswered) });
  }

  /** The unreported changes of these nodes. */
  #reported(nodes: readonly NodeId[]): readonly Change[] {
    const reported = this.#news.filter(({ node }) => nodes.includes(node));
    this.#news = this.#news.filter(({ node }) => !nodes.includes(node));
    return reported;
  }
}

/** Counts the nodes that left; joining does no harm. */
function effectOf(news: readonly Change[], unanswered: readonly NodeId[]): Effect {
  const named = (wish: Wish) => [
    ...new Set(news.filter((each) => each.wish === wish).map(({ node }) => node)),
  ];
  const lists = { left: named('leave'), joined: named('join'), unanswered };
  const said = Object.entries(lists).filter(([, nodes]) => nodes.length > 0);
  const tookMs = Math.max(...news.map((change) => change.tookMs!));
  return {
    count: lists.left.length,
    evidence: { ...Object.fromEntries(said), ...(news.length === 0 ? {} : { tookMs }) },
  };
}
