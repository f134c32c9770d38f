/** The broker program: wires its parts together and dispatches messages to them. */

import { assert, type Env, type NodeId, type NodeProgram, scopedEnv } from '../../src/index.ts';
import type { RaftGroup } from '../raft/system.ts';
import type { Backlog } from '../shared/drained.ts';
import { Calls } from './broker/calls.ts';
import { Fetches } from './broker/fetches.ts';
import { Writes } from './broker/produce.ts';
import { Quotas } from './broker/quotas.ts';
import { Topics } from './broker/topics.ts';
import { COORDINATORS, type CoordinatorParts, Coordinators } from './coordinators/coordinators.ts';
import type { Message } from './messages.ts';
import { Rules } from './metadata/changes.ts';
import type { MetadataMessage } from './metadata/messages.ts';
import { MetadataQuorum } from './metadata/quorum.ts';
import type { MetadataState } from './metadata/state.ts';
import type { ReplicaMessage } from './replication/messages.ts';
import type { Replica } from './replication/replica.ts';
import { ROLES, type Roles } from './replication/replica.ts';
import { Replicas } from './replication/replicas.ts';
import { type Reply, type Request, rejected } from './requests.ts';
import { settingsOf } from './settings.ts';

const TICK_MS = 50;
/** The number of producer ids that each broker registration can allocate. */
const PRODUCERS_PER_START = 0x10_0000;

/** The replaceable parts of a broker. Planted bugs substitute their own. */
export interface Parts {
  readonly rules: Rules;
  readonly roles: Roles;
  readonly coordinators: CoordinatorParts;
  fetches(...options: ConstructorParameters<typeof Fetches>): Fetches;
  /** Called when an invariant is violated. Planted bugs ignore it. */
  invariantViolated(reason: string): void;
}

export const PARTS: Parts = {
  rules: new Rules(),
  roles: ROLES,
  coordinators: COORDINATORS,
  fetches: (...options) => new Fetches(...options),
  invariantViolated: (reason) => assert(false, reason),
};

export class LogNode implements NodeProgram<Message> {
  readonly #env: Env<Message>;
  readonly #quorum: MetadataQuorum;
  readonly #replicas: Replicas;
  readonly #writes: Writes;
  readonly #fetches: Fetches;
  readonly #topics: Topics;
  readonly #quotas: Quotas;
  readonly #calls: Calls;
  readonly #coordinators: Coordinators;
  #producers = 0;
  #hasFailed = false;

  constructor(env: Env<Message>, overrides: Partial<Parts> = {}) {
    const parts = { ...PARTS, ...overrides };
    const settings = settingsOf(env);
    this.#env = env;
    this.#quorum = new MetadataQuorum(
      scopedEnv(env, {
        files: 'metadata-',
        wrap: (message: MetadataMessage): Message => ({ kind: 'metadata', message }),
      }),
      parts.rules,
    );
    const wrap = (items: readonly ReplicaMessage[]): Message => ({ kind: 'replicas', items });
    this.#replicas = new Replicas(scopedEnv(env, { files: 'log-', wrap }), this.#quorum, {
      roles: parts.roles,
      invariantViolated: parts.invariantViolated,
      onDiskError: (operation, error) => this.#fail(operation, error),
    });
    this.#writes = new Writes(this.#replicas, { batchBytes: settings.batchBytes });
    this.#fetches = parts.fetches(env, this.#quorum, this.#replicas);
    this.#topics = new Topics(env, this.#quorum, settings);
    this.#quotas = new Quotas(settings.quotaBytes);
    this.#calls = new Calls(env, this.#quorum, (from, request, respond) =>
      this.#serve(from, request, respond),
    );
    this.#coordinators = new Coordinators({
      env: {
        now: () => env.now(),
        monotonic: () => env.monotonic(),
        transactionMs: settings.transactionMs,
        standbyDelayMs: settings.standbyDelayMs,
        newProducerId: () => this.#newProducerId(),
      },
      quorum: this.#quorum,
      replicas: this.#replicas,
      calls: this.#calls,
      parts: parts.coordinators,
    });
  }

  /** Fail-stop: the node sends nothing more. A restart recovers whatever reached the disk. */
  #fail(operation: string, error: string): void {
    if (!this.#hasFailed) this.#env.log({ name: 'disk-failed', operation, error });
    this.#hasFailed = true;
  }

  onStart(): void {
    this.#quorum.start();
    this.#replicas.start();
    this.#tick();
  }

  onMessage(from: NodeId, message: Message): void {
    if (this.#hasFailed) return;
    switch (message.kind) {
      case 'metadata':
        this.#quorum.onMessage(from, message.message);
        return;
      case 'replicas':
        this.#replicas.onMessages(from, message.items);
        return;
      case 'request':
        this.#meter(from, message.request, (reply) =>
          this.#env.send(from, { kind: 'reply', id: message.id, reply }),
        );
        return;
      case 'reply':
        this.#calls.onReply(message.id, message.reply);
    }
  }

  /** Enforces quotas. Produced bytes are charged up front, and fetched bytes with the response. */
  #meter(from: NodeId, request: Request, respond: (reply: Reply) => void): void {
    const { kind } = request;
    const charge = (bytes: number) => this.#quotas.charge(from, bytes, this.#env.monotonic());
    if (kind !== 'produce' && kind !== 'fetch') this.#serve(from, request, respond);
    else if (!this.#quotas.isAllowed(from, this.#env.monotonic())) respond(rejected('busy'));
    else {
      if (kind === 'produce') charge(request.batch.length);
      this.#serve(from, request, (reply) => {
        charge(sizeOf(reply));
        respond(reply);
      });
    }
  }

  #serve(_from: NodeId, request: Request, respond: (reply: Reply) => void): void {
    switch (request.kind) {
      case 'topics':
        this.#topics.find(request, respond);
        return;
      case 'produce':
        this.#writes.produce(request, respond);
        return;
      case 'mark':
        this.#writes.mark(request, this.#env.now(), respond);
        return;
      case 'fetch':
        this.#fetches.fetch(request, respond);
        return;
      case 'offsets':
        this.#fetches.offsets(request, respond);
        return;
      case 'member':
      case 'commit': {
        const groups = this.#coordinators.groups(request.group);
        if (groups === undefined) respond(rejected('not-leader'));
        else if (request.kind === 'member') groups.member(request, respond);
        else groups.commit(request, respond);
        return;
      }
      default: {
        const transactions = this.#coordinators.transactions(request.name);
        if (request.kind === 'claim' && request.name === '') this.#newProducer(respond);
        else if (transactions === undefined) respond(rejected('not-leader'));
        else if (request.kind === 'claim') transactions.claim(request, respond);
        else if (request.kind === 'enlist') transactions.enlist(request, respond);
        else transactions.end(request, respond);
      }
    }
  }

  /** Allocates an id for an idempotent producer. Without a transactional id, it needs no coordinator. */
  #newProducer(respond: (reply: Reply) => void): void {
    if (this.#quorum.registration === 0) respond(rejected('busy'));
    else respond({ kind: 'producer', producer: { id: this.#newProducerId(), epoch: 0 } });
  }

  #newProducerId(): number {
    return this.#quorum.registration * PRODUCERS_PER_START + ++this.#producers;
  }

  /** Completes waiting requests first, because they may cause further writes and messages. */
  onTurnEnd(): void {
    if (this.#hasFailed) return;
    this.#replicas.completeAppends();
    this.#coordinators.endTurn();
    this.#fetches.endTurn();
    this.#topics.endTurn();
    this.#replicas.endTurn();
    this.#quorum.endTurn();
  }

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    this.#coordinators.tick();
  };

  get diskId(): number {
    return this.#quorum.diskId;
  }

  /** True if this broker's metadata has the topic. */
  hasTopic(name: string): boolean {
    return this.#quorum.state.topics.some((topic) => topic.name === name);
  }

  /** For invariants. */
  get metadataGroup(): RaftGroup {
    return this.#quorum.group;
  }

  /** For invariants. */
  get replicas(): Iterable<Replica> {
    return this.#replicas.all;
  }

  /** For invariants. */
  replica(partition: number): Replica | undefined {
    return this.#replicas.get(partition);
  }

  /** For invariants. */
  get metadata(): MetadataState {
    return this.#quorum.state;
  }

  /** For invariants. */
  backlog(): Backlog {
    return { 'pending fetches': this.#fetches.pendingCount };
  }

  role(): string {
    return this.#quorum.isController ? 'controller' : 'broker';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { ...this.#quorum.status(), ...this.#replicas.status() };
  }
}

function sizeOf(reply: Reply): number {
  if (reply.kind !== 'fetched') return 0;
  return reply.partitions.reduce((sum, { batches }) => sum + batches.length, 0);
}
