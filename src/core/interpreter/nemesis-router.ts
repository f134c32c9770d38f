/** Routes an operation to its nemesis. */
import type { ClientFaults } from '../client.ts';
import type { Cluster, Effect } from '../cluster.ts';
import { FaultlineError, messageOf } from '../errors.ts';
import type { Eventual } from '../eventual.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import type { PlannedOp } from '../generator.ts';
import type { Completion } from '../history/op.ts';
import { isPromise, type MaybePromise } from '../maybe-promise.ts';
import { HealWaiter } from './heal-waiter.ts';

export class NemesisRouter {
  readonly #cluster: Cluster;
  readonly #clients: ClientFaults | undefined;
  readonly #byF = new Map<string, Nemesis>();
  readonly #heals: HealWaiter | undefined;

  constructor(cluster: Cluster, nemeses: readonly Nemesis[], clients?: ClientFaults) {
    this.#cluster = cluster;
    this.#clients = clients;
    this.#heals = cluster.recovery && new HealWaiter(cluster.recovery, cluster.time, nemeses);
    for (const nemesis of nemeses) {
      for (const { begin, end } of nemesis.faults) {
        this.#add(begin, nemesis);
        this.#add(end, nemesis);
      }
    }
  }

  #add(f: string, nemesis: Nemesis): void {
    const other = this.#byF.get(f) ?? nemesis;
    if (other !== nemesis) {
      const names = `'${other.name}' and '${nemesis.name}'`;
      throw new FaultlineError('nemesis-broken', `The nemeses ${names} both claim ${f}; rename one of them.`);
    }
    this.#byF.set(f, nemesis);
  }

  /** The completion of the open operation, if that is a heal which only waits for servers. */
  get waitingHeal(): Completion | undefined {
    return this.#heals?.waitingHeal;
  }

  knows(f: string): boolean {
    return this.#byF.has(f);
  }

  /** The names of all nemesis operations. */
  get fs(): readonly string[] {
    return [...this.#byF.keys()];
  }

  /**
   * Performs the operation and returns its completion. If the nemesis throws, the fault counts as not
   * injected.
   */
  invoke(op: PlannedOp): MaybePromise<Completion> | Eventual<Completion> {
    return this.#heals === undefined ? this.#perform(op) : this.#heals.around(op, () => this.#perform(op));
  }

  #perform(op: PlannedOp): MaybePromise<Completion> | Eventual<Completion> {
    try {
      const effect = this.#byF.get(op.f)!.invoke(op, this.#cluster, this.#clients);
      if (typeof effect === 'function') return (done) => effect((settled) => done(completed(op, settled)));
      if (!isPromise(effect)) return completed(op, effect);
      const completion = effect.then(
        (settled) => completed(op, settled),
        (error) => failed(op, error),
      );
      return completion;
    } catch (error) {
      return failed(op, error);
    }
  }
}

function completed(op: PlannedOp, effect: Effect): Completion {
  const { count, evidence, error } = effect;
  const value = { ...(op.value as object | undefined), effect: { count, evidence } };
  return { type: 'info', value, ...(error === undefined ? {} : { error }) };
}

function failed(op: PlannedOp, error: unknown): Completion {
  const effect: Effect = { count: 0, evidence: { error: messageOf(error) } };
  return { ...completed(op, effect), error: 'nemesis-failed' };
}
