/** One node as `AgentNetwork` sees it: a host that stays, while its pods come and go. */
import { NOTHING_SHAPED, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NetworkHost } from '../../linux/agent-net.ts';
import type { Connection, NetworkCalls } from '../../linux/network/protocol.ts';
import type { Answer, Argument, Handlers } from '../../linux/protocol.ts';
import type { PodLink } from './pod-link.ts';
import { type FaultCounts, type LastingFaults, NO_FAULTS, type PodCalls } from './protocol.ts';

export class NodeHost implements NetworkHost {
  readonly id: NodeId;
  readonly #pods: () => readonly PodLink[];
  #faults: LastingFaults = NO_FAULTS;
  /** The counts of pods that have left the node, until the fault is healed. */
  #counts: FaultCounts = { dropped: 0, shaped: NOTHING_SHAPED, responsesReset: 0, lookupsFailed: 0 };

  /** `pods` returns those that have adopted the node's faults, and must now receive each change. */
  constructor(id: NodeId, pods: () => readonly PodLink[]) {
    this.id = id;
    this.#pods = pods;
  }

  readonly agent: NetworkHost['agent'] = {
    call: async (name, argument) => this.#handlers[name](argument as never) as never,
  };

  get faults(): LastingFaults {
    return this.#faults;
  }

  /** Adds the counts of a pod that leaves the node. */
  retain({ dropped, shaped, responsesReset, lookupsFailed }: FaultCounts): void {
    const own = this.#counts;
    this.#counts = {
      dropped: own.dropped + dropped,
      shaped: sumOfCounts([own.shaped, shaped]),
      responsesReset: own.responsesReset + responsesReset,
      lookupsFailed: own.lookupsFailed + lookupsFailed,
    };
  }

  /** Each handler records its change and sends it in the same turn, so that no new pod can miss it. */
  readonly #handlers: Handlers<NetworkCalls> = {
    cut: (flows) => this.#change({ cuts: [...this.#faults.cuts, ...flows] }, 'cut', flows).then(() => null),
    restore: async () => this.#total('dropped', await this.#change({ cuts: [] }, 'restore', undefined)),
    shape: async (request) => {
      const all = await this.#change({ shapes: [...this.#faults.shapes, request] }, 'shape', request);
      return {
        via: all.flatMap(({ via }) => via),
        unsupported: all.flatMap(({ unsupported }) => unsupported),
      };
    },
    unshape: async () => {
      const all = await this.#change({ shapes: [] }, 'unshape', undefined);
      const { shaped } = this.#counts;
      this.#counts = { ...this.#counts, shaped: NOTHING_SHAPED };
      return sumOfCounts([shaped, ...all]);
    },
    connections: async (flows) => (await this.#change({}, 'connections', flows)).flat(),
    reset: async (all) => (await this.#atOwnEnds('reset', all)).flatMap((reset) => reset ?? []),
    resetResponses: async (flows) => {
      await this.#change(
        { responseResets: [...this.#faults.responseResets, ...flows] },
        'resetResponses',
        flows,
      );
      return null;
    },
    stopResets: async () =>
      this.#total('responsesReset', await this.#change({ responseResets: [] }, 'stopResets', undefined)),
    drop: (all) => this.#atOwnEnds('drop', all).then(() => null),
    stopDrops: () => this.#change({}, 'stopDrops', undefined).then(() => null),
    failDns: (failure) => this.#change({ dns: failure }, 'failDns', failure).then(() => null),
    healDns: async () =>
      this.#total('lookupsFailed', await this.#change({ dns: null }, 'healDns', undefined)),
  };

  async #change<N extends keyof NetworkCalls>(
    change: Partial<LastingFaults>,
    name: N,
    argument: Argument<N, PodCalls>,
  ): Promise<Answer<N, PodCalls>[]> {
    this.#faults = { ...this.#faults, ...change };
    const answers = await Promise.all(this.#pods().map((pod) => pod.call(name, argument)));
    return answers.filter((answer) => answer !== undefined);
  }

  /** A connection belongs to one pod, and ends with it. */
  #atOwnEnds(
    name: 'reset' | 'drop',
    all: readonly Connection[],
  ): Promise<(readonly Connection[] | null | undefined)[]> {
    return Promise.all(
      this.#pods().map((link) => {
        const own = all.filter(({ local }) => local.address === link.pod.status?.podIP);
        return own.length === 0 ? undefined : link.call(name, own);
      }),
    );
  }

  #total(field: Exclude<keyof FaultCounts, 'shaped'>, counts: readonly number[]): number {
    const retained = this.#counts[field];
    this.#counts = { ...this.#counts, [field]: 0 };
    return counts.reduce((sum, count) => sum + count, retained);
  }
}
