/**
 * The node program: a gate for requests, the coordinator while the node leads, and a member of the Raft group
 * that elects the coordinator and replicates the ledger.
 */

import { type Env, type NodeId, type NodeProgram, scopedEnv, Writer } from '../../src/index.ts';
import { type RaftMessage, RaftServer } from '../raft/system.ts';
import { type BreakerOptions, CircuitBreaker } from '../shared/circuit-breaker.ts';
import type { Backlog } from '../shared/drained.ts';
import { Admission, NoAdmission } from './backpressure/admission.ts';
import { Queries } from './backpressure/queries.ts';
import { Coordinator, type CoordinatorConfig } from './budget/coordinator.ts';
import { CoordinatorHost } from './coordinator-host.ts';
import { LEDGER_TICK_MS, Ledger, type LedgerOptions, ledgerCommand } from './durable/ledger.ts';
import { Gate, type GateConfig, type GateEnv, gateConfigOf } from './gate/gate.ts';
import type { Message } from './messages.ts';
import { CountMin } from './meter/count-min.ts';
import { Meter } from './meter/meter.ts';
import { raftConfigOf } from './raft-config.ts';
import type { Decision, PermitRequest } from './requests.ts';
import { configOf, settingsOf, TICK_MS } from './settings.ts';

const DATABASE_TIMEOUT_MS = 500;

/** Factories for the node's components, which planted bugs override. */
export interface Parts {
  ledger(options: LedgerOptions): Ledger;
  coordinator(config: CoordinatorConfig, nowMs: number): Coordinator;
  gate(env: GateEnv, config: GateConfig): Gate;
  admission(): Admission;
  databaseBreaker(options: BreakerOptions): CircuitBreaker;
  counts(): CountMin;
  /** The coordinator's clock. */
  timeMs(env: Env<Message>): number;
}

export const PARTS: Parts = {
  ledger: (options) => new Ledger(options),
  coordinator: (config, nowMs) => new Coordinator(config, nowMs),
  gate: (env, config) => new Gate(env, config),
  admission: () => new Admission(),
  databaseBreaker: (options) => new CircuitBreaker(options),
  counts: () => new CountMin(),
  timeMs: (env) => env.monotonic(),
};

/** The Raft server that elects the coordinator and replicates the ledger. */
class LedgerServer extends RaftServer {
  onLost: () => void = () => {};
  /** The time from which the next tick counts; null while this node is not the leader. */
  #tickedMs: number | null = null;

  /** Proposes a tick if one is due and the ledger is not idle. */
  tick(ledger: Ledger, nowMs: number): void {
    if (!this.group.isLeader) this.#tickedMs = null;
    else if (this.#tickedMs === null || ledger.isIdle) this.#tickedMs = nowMs;
    else if (nowMs - this.#tickedMs >= LEDGER_TICK_MS) {
      const writer = new Writer();
      ledgerCommand.encode({ kind: 'tick', ms: nowMs - this.#tickedMs }, writer);
      this.propose(writer.bytesCopy());
      this.#tickedMs = nowMs;
    }
  }

  override onLeadershipLost(): void {
    this.#tickedMs = null;
    this.onLost();
  }
}

export class LimiterNode implements NodeProgram<Message> {
  readonly #env: Env<Message>;
  readonly #raft: LedgerServer;
  readonly #ledger: Ledger;
  readonly #host: CoordinatorHost;
  readonly #gate: Gate;
  readonly #queries: Queries;
  readonly #meter: Meter;
  /** This turn's replies, by client. */
  #decisions = new Map<NodeId, Decision[]>();

  constructor(env: Env<Message>, overrides: Partial<Parts> = {}) {
    const parts = { ...PARTS, ...overrides };
    const { backpressure, snapshotEntries } = settingsOf(env);
    const config = configOf(env);
    const gateConfig = gateConfigOf(env);
    this.#env = env;
    const wrap = (message: RaftMessage): Message => ({ kind: 'raft', message });
    const inner = scopedEnv(env, { files: 'ledger-', wrap });
    this.#ledger = parts.ledger(config);
    this.#raft = new LedgerServer(inner, { state: this.#ledger, config: raftConfigOf(snapshotEntries) });
    this.#host = new CoordinatorHost(env, this.#raft.group, {
      newCoordinator: (nowMs) => parts.coordinator(config, nowMs),
      timeMs: () => parts.timeMs(env),
    });
    this.#raft.onLost = () => this.#host.close();
    this.#gate = parts.gate(env, gateConfig);
    const incarnation = gateConfig.firstNumber;
    this.#meter = new Meter(env, parts.counts(), incarnation);
    const breaker: BreakerOptions = {
      store: 'database',
      timeoutMs: DATABASE_TIMEOUT_MS,
      log: (event) => env.log(event),
    };
    this.#queries = new Queries(env, {
      admission: backpressure === 'none' ? new NoAdmission() : parts.admission(),
      breaker: backpressure === 'none' ? null : parts.databaseBreaker(breaker),
      incarnation,
    });
  }

  onStart(): void {
    this.#raft.onStart();
    this.#meter.start();
    this.#tick();
  }

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    this.#gate.tick();
    this.#gate.probeIfIdle();
    this.#host.tick();
    this.#queries.tick();
    this.#meter.tick();
    this.#raft.tick(this.#ledger, this.#env.monotonic());
  };

  onMessage(from: NodeId, message: Message): void {
    switch (message.kind) {
      case 'raft':
        if (message.message.kind === 'reply') this.#gate.onMessage(from, message);
        else {
          this.#raft.tick(this.#ledger, this.#env.monotonic());
          this.#raft.onMessage(from, message.message);
        }
        return;
      case 'take':
        this.#onTake(from, message.items);
        return;
      case 'decide':
      case 'report':
        this.#host.onMessage(from, message);
        return;
      case 'op':
        this.#gate.submit(message.op, (decision) =>
          this.#env.send(from, { kind: 'op-result', decision: { id: message.id, ...decision } }),
        );
        return;
      case 'count':
        this.#meter.onCount(from, message.usage);
        return;
      case 'estimate':
        this.#meter.onEstimate(from, message.usage);
        return;
      case 'tally-of':
        this.#meter.onTallyOf(from, message.usage);
        return;
      case 'tally':
        this.#meter.onTally(from, message.tally);
        return;
      case 'query':
        this.#queries.onQuery(from, message.query);
        return;
      case 'work':
        this.#queries.onWork(from, message.id);
        return;
      case 'worked':
        this.#queries.onWorked(message.response);
        return;
      default:
        this.#gate.onMessage(from, message);
    }
  }

  #onTake(client: NodeId, requests: readonly PermitRequest[]): void {
    const reply = (decision: Decision) => void this.#decisionsFor(client).push(decision);
    for (const request of requests) this.#gate.take(request, reply);
  }

  #decisionsFor(client: NodeId): Decision[] {
    let decisions = this.#decisions.get(client);
    if (decisions === undefined) {
      decisions = [];
      this.#decisions.set(client, decisions);
    }
    return decisions;
  }

  onTurnEnd(): void {
    this.#gate.follow(this.#raft.group.leaderId);
    this.#gate.endTurn();
    this.#host.endTurn();
    this.#meter.endTurn();
    if (this.#decisions.size > 0) {
      for (const [client, items] of this.#decisions) this.#env.send(client, { kind: 'taken', items });
      this.#decisions = new Map();
    }
    this.#raft.onTurnEnd();
  }

  /** For invariants. */
  get ledger(): Pick<Ledger, 'nowMs' | 'isIdle'> {
    return this.#ledger;
  }

  /** For invariants. */
  get meterJournal(): Meter['journal'] {
    return this.#meter.journal;
  }

  /** For invariants. */
  get server(): RaftServer {
    return this.#raft;
  }

  /** For invariants. Null unless this node is the leader. */
  get coordinator(): Coordinator | null {
    return this.#host.coordinator;
  }

  /** For invariants: the session whose tokens the gate can spend now, if it has any. */
  spendingSession(): number | null {
    return this.#gate.spendingSession();
  }

  /** For invariants. */
  backlog(): Backlog {
    const { admitted, pendingQueries, keys, gates } = this.status() as Backlog;
    return { ...this.#gate.backlog(), queries: admitted! + pendingQueries!, budgets: keys!, leases: gates! };
  }

  role(): string {
    return this.#raft.role() === 'leader' ? 'coordinator' : 'gate';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { ...this.#raft.status(), ...this.#gate.status, ...this.#host.status, ...this.#queries.status };
  }
}
