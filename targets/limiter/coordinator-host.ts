/**
 * Runs the coordinator only while this node is the leader. The requests of a turn are decided together, after
 * confirming that no other node has led since they arrived. They are decided as of their arrival time:
 * otherwise a node that was paused in between would count refill time that belongs to its successor.
 */
import { assert, type Env, type NodeId } from '../../src/index.ts';
import type { RaftGroup } from '../raft/system.ts';
import type { Coordinator } from './budget/coordinator.ts';
import type { Report } from './budget/leases.ts';
import type { Message } from './messages.ts';
import type { PermitRequest } from './requests.ts';

type CoordinatorRequest =
  | { readonly kind: 'decide'; readonly items: readonly PermitRequest[] }
  | { readonly kind: 'report'; readonly report: Report };

interface Waiting {
  readonly from: NodeId;
  readonly request: CoordinatorRequest;
}

export interface CoordinatorHostOptions {
  newCoordinator(nowMs: number): Coordinator;
  timeMs(): number;
}

export class CoordinatorHost {
  readonly #env: Env<Message>;
  readonly #group: RaftGroup;
  readonly #parts: CoordinatorHostOptions;
  /** Null unless this node is the leader. */
  #coordinator: Coordinator | null = null;
  /** The term in which it was created. */
  #term = 0;
  #waiting: Waiting[] = [];
  /** The times of the turns that await confirmation of leadership, oldest first. */
  readonly #undecided = new Set<{ readonly atMs: number }>();

  constructor(env: Env<Message>, group: RaftGroup, parts: CoordinatorHostOptions) {
    this.#env = env;
    this.#group = group;
    this.#parts = parts;
  }

  onMessage(from: NodeId, request: CoordinatorRequest): void {
    if (this.#group.isLeader) this.#waiting.push({ from, request });
    else this.#env.send(from, { kind: 'not-leader', leader: this.#group.leaderId });
  }

  endTurn(): void {
    if (!this.#group.isLeader) return;
    const atMs = this.#parts.timeMs();
    if (this.#coordinator === null) this.#term = this.#group.currentTerm;
    this.#coordinator ??= this.#parts.newCoordinator(atMs);
    if (this.#waiting.length === 0) return;
    const all = this.#waiting;
    const coordinator = this.#coordinator;
    this.#waiting = [];
    const turn = { atMs };
    this.#undecided.add(turn);
    this.#group.read((isLeader) => {
      this.#undecided.delete(turn);
      for (const { from, request } of all)
        if (isLeader) this.#reply(coordinator, { from, request, atMs });
        else this.#env.send(from, { kind: 'not-leader', leader: this.#group.leaderId });
    });
  }

  #reply(coordinator: Coordinator, { from, request, atMs }: Waiting & { readonly atMs: number }): void {
    if (request.kind === 'decide') {
      const items = request.items.map((request) => coordinator.decide(request, atMs));
      this.#env.send(from, { kind: 'decided', items });
      return;
    }
    const grant = coordinator.lease(from, request.report, atMs);
    if (grant !== null) this.#env.send(from, { kind: 'grant', grant });
  }

  /** Expires state as of the oldest undecided turn: a budget that is full now may not have been full then. */
  tick(): void {
    // Its budgets would refill while the leader of another term grants the same permits.
    assert(
      this.#coordinator === null || this.#term === this.#group.currentTerm,
      'a coordinator must end with its term',
    );
    const [oldest] = this.#undecided;
    this.#coordinator?.expire(oldest?.atMs ?? this.#parts.timeMs());
  }

  /** Called when this node loses leadership. */
  close(): void {
    this.#coordinator = null;
    this.#undecided.clear();
    for (const { from } of this.#waiting) this.#env.send(from, { kind: 'not-leader', leader: '' });
    this.#waiting = [];
  }

  get coordinator(): Coordinator | null {
    return this.#coordinator;
  }

  get status(): { readonly keys: number; readonly gates: number } {
    return this.#coordinator?.status ?? { keys: 0, gates: 0 };
  }
}
