/**
 * The operator's top level, on any Kubernetes. It runs leader election and starts a fresh controller for each
 * term.
 */
import { scopedEnv } from '../../../src/index.ts';
import { Informer } from '../api/informer.ts';
import { cancellableEnv } from '../cancellable-env.ts';
import type { PodMessage } from '../messages.ts';
import { Elector, type ElectorOptions } from './elector.ts';
import { Jobs } from './jobs.ts';
import { Operator, type OperatorOptions } from './operator.ts';
import { Planner } from './planner.ts';

/** Lease checks per lease duration. */
const TICKS_PER_LEASE = 12;

/** The operator's components. Planted bugs override them. */
export interface Parts extends Pick<OperatorOptions, 'planner' | 'informer' | 'jobs'> {
  elector(options: ElectorOptions): Elector;
  operator(options: OperatorOptions): Operator;
}

export const PARTS: Parts = {
  planner: new Planner(),
  elector: (options) => new Elector(options),
  informer: (options) => new Informer(options),
  jobs: (options) => new Jobs(options),
  operator: (options) => new Operator(options),
};

export type CandidateOptions = Omit<OperatorOptions, keyof Parts | 'fence' | 'isLeading'> &
  Pick<ElectorOptions, 'id' | 'leaseMs'>;

export class Candidate {
  readonly #options: CandidateOptions;
  readonly #parts: Parts;
  readonly #elector: Elector;
  #operator: Operator | null = null;

  constructor(options: CandidateOptions, parts: Parts = PARTS) {
    this.#options = options;
    this.#parts = parts;
    this.#elector = parts.elector({ ...options, onElected: () => this.#begin() });
  }

  get isLeading(): boolean {
    return this.#elector.isLeading;
  }

  /** The controller of the current term, for invariants. */
  get operator(): Operator | null {
    return this.#operator;
  }

  start(): void {
    this.#elector.start();
    this.#tick();
  }

  readonly #tick = (): void => {
    this.#options.env.after(this.#options.leaseMs / TICKS_PER_LEASE, this.#tick);
    this.#elector.tick();
    if (!this.isLeading) this.#end();
  };

  #begin(): void {
    this.#end();
    const isLeading = (): boolean => this.#operator === operator && this.isLeading;
    const { env } = cancellableEnv(
      scopedEnv(this.#options.env, { files: '', wrap: (none: never) => none }),
      isLeading,
    );
    const operator = this.#parts.operator({
      ...this.#options,
      ...this.#parts,
      env,
      isLeading,
      fence: this.#elector.fence,
    });
    this.#operator = operator;
    env.log({ name: 'operator-leads' });
    operator.start();
  }

  #end(): void {
    this.#operator?.stop();
    this.#operator = null;
  }

  /** Handles a reply from a database. */
  onMessage(sent: PodMessage): void {
    this.#operator?.admin.onMessage(sent);
  }
}
