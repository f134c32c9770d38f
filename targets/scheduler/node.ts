/** The node program: a coordinator and a worker. */
import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import { Coordinator } from './coordinator/coordinator.ts';
import type { Message } from './messages.ts';
import { RULES, type Rules } from './rules/machine.ts';
import { settingsOf } from './settings.ts';
import { Worker, type WorkerOptions } from './worker/worker.ts';

/** Factories for a node's components. Planted bugs override them. */
export interface Parts extends Rules {
  coordinator(env: Env<Message>, rules: Rules): Coordinator;
  worker(env: Env<Message>, options: WorkerOptions): Worker;
}

const PARTS: Parts = {
  ...RULES,
  coordinator: (env, rules) => new Coordinator(env, rules),
  worker: (env, options) => new Worker(env, options),
};

export class SchedulerNode implements NodeProgram<Message> {
  readonly #coordinator: Coordinator;
  readonly #worker: Worker;

  constructor(env: Env<Message>, others: Partial<Parts> = {}) {
    const parts = { ...PARTS, ...others };
    this.#coordinator = parts.coordinator(env, parts);
    const { leaseMs } = settingsOf(env);
    this.#worker = parts.worker(env, { leaseMs, leader: () => this.#coordinator.group.leaderId });
  }

  onStart(): void {
    this.#coordinator.onStart();
    this.#worker.start();
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.kind) {
      case 'raft':
        this.#coordinator.onMessage(from, message.message);
        return;
      case 'heartbeat':
        this.#coordinator.onHeartbeat(from, message);
        return;
      case 'reports':
        this.#coordinator.onReports(message.reports);
        return;
      case 'instructions':
        this.#worker.onInstructions(message);
    }
  }

  onTurnEnd(): void {
    this.#worker.endTurn();
    this.#coordinator.onTurnEnd();
  }

  /** For invariants. */
  get server(): Coordinator {
    return this.#coordinator;
  }

  /** For invariants. */
  get worker(): Worker {
    return this.#worker;
  }

  role(): string {
    return this.#coordinator.role();
  }

  status(): ReturnType<Coordinator['status']> {
    return { ...this.#coordinator.status(), running: this.#worker.running };
  }
}
