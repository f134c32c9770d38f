/** Routes an operation to its nemesis. */
import type { ClientFaults } from '../client.ts';
import type { Cluster } from '../cluster.ts';
import { FaultlineError } from '../errors.ts';
import type { Eventual } from '../eventual.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import type { NemesisError } from '../faults/nemesis-error.ts';
import type { PlannedOp } from '../generator.ts';
import type { Completion } from '../history/op.ts';
import { HealWaiter } from './heal-waiter.ts';
import { NemesisHost } from './nemesis-host.ts';

export class NemesisRouter {
  readonly #clients: ClientFaults | undefined;
  readonly #byF = new Map<string, NemesisHost>();
  readonly #heals: HealWaiter | undefined;
  #latest: NemesisHost | undefined;

  constructor(
    cluster: Cluster,
    nemeses: readonly Nemesis[],
    onError: (error: NemesisError) => void,
    clients?: ClientFaults,
  ) {
    this.#clients = clients;
    this.#heals = cluster.recovery && new HealWaiter(cluster.recovery, nemeses);
    for (const nemesis of nemeses) {
      const host = new NemesisHost(nemesis, cluster, onError);
      for (const { begin, end } of nemesis.faults) {
        this.#add(begin, host);
        this.#add(end, host);
      }
    }
  }

  #add(f: string, host: NemesisHost): void {
    const other = this.#byF.get(f) ?? host;
    if (other !== host) {
      const names = `'${other.nemesis.name}' and '${host.nemesis.name}'`;
      throw new FaultlineError('nemesis-broken', `The nemeses ${names} both claim ${f}; rename one of them.`);
    }
    this.#byF.set(f, host);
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

  /** The earliest time at which `checkDeadline` can blame a nemesis. */
  get deadlineNs(): number {
    return this.#latest?.deadlineNs ?? Infinity;
  }

  checkDeadline(): void {
    this.#latest?.checkDeadline();
  }

  /** Performs the operation and returns its completion. If a fault throws, it counts as not injected. */
  invoke(op: PlannedOp): Completion | Eventual<Completion> {
    const host = this.#byF.get(op.f)!;
    this.#latest = host;
    const perform = (): Completion | Eventual<Completion> => host.invoke(op, this.#clients);
    return this.#heals === undefined ? perform() : this.#heals.around(op, perform);
  }
}
