/**
 * A client's way to the nodes: finds out who is to be asked, and asks until there is an answer. Every
 * request can be sent again, as all of them are made so that a second one changes nothing; so only the
 * client's end ends it.
 */
import type { Env, NodeId, Timer } from '../../../src/index.ts';
import { partitionFor } from '../coordinators/partition-for.ts';
import type { Message } from '../messages.ts';
import type { TopicState } from '../metadata/state.ts';
import type { Refusal, Reply, Request } from '../requests.ts';

const PATIENCE_MS = 400;
const PAUSE_MS = 30;
const IDS = 0x100_0000_0000;

/** Refusals that say no more than that it is not the moment, or not the node. */
const PASSING: readonly Refusal[] = ['not-leader', 'busy', 'too-few-replicas', 'unknown-partition'];

export type NewTopic = NonNullable<Extract<Request, { kind: 'topics' }>['create']>;

/** The node that is to be asked, by its number; 0: nobody knows. */
export type Whom = () => number;

/** `isCertain`: no earlier attempt was left without an answer. */
export type Answered = (reply: Reply, isCertain: boolean) => void;

interface Call {
  readonly request: Request;
  readonly whom: Whom;
  readonly done: Answered;
  /** Passing refusals that the caller wants to hear of. */
  readonly heeds: readonly Refusal[];
  id: number;
  /** Of attempts that were left without an answer. */
  readonly earlier: number[];
  isCertain: boolean;
  timer: Timer;
}

export class Link {
  readonly env: Env<Message>;
  readonly #calls = new Set<Call>();
  readonly #topics = new Map<string, { state: TopicState; readonly create: NewTopic }>();
  #lastId: number;
  /** Whom to ask for what everybody knows. */
  #node: number;
  #isRefreshing = false;

  constructor(env: Env<Message>, node: NodeId) {
    this.env = env;
    this.#node = env.nodes.indexOf(node);
    this.#lastId = env.random.int(IDS);
  }

  readonly #anyone: Whom = () => this.#node + 1;

  /** Calls back once with the answer: never, if `close` comes first. */
  ask(whom: Whom, request: Request, done: Answered, heeds: readonly Refusal[] = []): void {
    const call: Call = { request, whom, done, heeds, id: 0, earlier: [], isCertain: true, timer: NO_TIMER };
    this.#calls.add(call);
    this.#try(call);
  }

  /** Says something once, and waits for no answer: a client that ends says goodbye. */
  tell(whom: Whom, request: Request): void {
    const node = whom();
    if (node > 0) this.env.send(this.env.nodes[node - 1]!, { kind: 'request', id: ++this.#lastId, request });
  }

  #try(call: Call): void {
    const node = call.whom();
    if (node === 0) {
      this.#refresh();
      this.#wait(call, PAUSE_MS, () => this.#try(call));
      return;
    }
    call.id = ++this.#lastId;
    const patienceMs = PATIENCE_MS + (call.request.kind === 'fetch' ? call.request.waitMs : 0);
    this.#wait(call, patienceMs, () => {
      call.isCertain = false;
      call.earlier.push(call.id);
      this.#node = (this.#node + 1) % this.env.nodes.length;
      this.#refresh();
      this.#try(call);
    });
    this.env.send(this.env.nodes[node - 1]!, { kind: 'request', id: call.id, request: call.request });
  }

  #wait(call: Call, ms: number, then: () => void): void {
    call.timer.cancel();
    call.timer = this.env.after(ms, then);
  }

  onMessage(message: Message): void {
    if (message.kind !== 'reply') return;
    const { id, reply } = message;
    // A node that is merely slow would else be sent the same batch for ever.
    const isLate = (call: Call) => reply.kind === 'produced' && call.earlier.includes(id);
    for (const call of this.#calls) if (call.id === id || isLate(call)) this.#onReply(call, reply);
  }

  #onReply(call: Call, reply: Reply): void {
    const isPassing =
      reply.kind === 'refused' && PASSING.includes(reply.why) && !call.heeds.includes(reply.why);
    if (reply.kind === 'unknown') call.isCertain = false;
    if (!isPassing && reply.kind !== 'unknown') {
      call.timer.cancel();
      this.#calls.delete(call);
      call.done(reply, call.isCertain);
      return;
    }
    call.id = 0;
    if (reply.kind !== 'refused' || reply.why !== 'busy') this.#refresh();
    this.#wait(call, PAUSE_MS * (1 + this.env.random.unit()), () => this.#try(call));
  }

  // ---- who leads what ---------------------------------------------------------------------------

  /** Knows these topics from then on, and makes those that are not there. */
  open(names: readonly string[], create: NewTopic, done: (topics: readonly TopicState[]) => void): void {
    const known = names.map((name) => this.#topics.get(name)?.state);
    const isKnown = (state: TopicState | undefined): state is TopicState => state !== undefined;
    if (known.every(isKnown)) {
      done(known);
      return;
    }
    this.ask(this.#anyone, { kind: 'topics', names, create }, (reply) => {
      if (reply.kind !== 'topics') return;
      for (const state of reply.topics) this.#learn(state, create);
      done(reply.topics);
    });
  }

  #learn(state: TopicState, create: NewTopic): void {
    this.#topics.set(state.name, { state, create });
  }

  /** What is known may be old. */
  #refresh(): void {
    if (this.#isRefreshing || this.#topics.size === 0) return;
    this.#isRefreshing = true;
    const names = [...this.#topics.keys()];
    const call = { kind: 'topics', names, create: null } as const;
    this.ask(this.#anyone, call, (reply) => {
      this.#isRefreshing = false;
      if (reply.kind !== 'topics') return;
      for (const state of reply.topics) this.#learnNewer(state);
    });
  }

  /** Another node may know less than the one before. */
  #learnNewer(state: TopicState): void {
    const known = this.#topics.get(state.name)!;
    const partitions = state.partitions.map((partition, i) => {
      const before = known.state.partitions[i];
      return before !== undefined && before.epoch > partition.epoch ? before : partition;
    });
    known.state = { ...state, partitions };
  }

  leaderOf(partition: number): Whom {
    return () => {
      for (const { state } of this.#topics.values())
        for (const each of state.partitions) if (each.partition === partition) return each.leader;
      return 0;
    };
  }

  /** The partition of a topic that a name belongs to; the topic must be open. */
  partitionOf(topic: string, name: string): number {
    return partitionFor(this.#topics.get(topic)!.state, name);
  }

  close(): void {
    for (const { timer } of this.#calls) timer.cancel();
    this.#calls.clear();
  }
}

const NO_TIMER: Timer = { cancel() {} };
