/** What holds for every version of the metadata, and from one version of a partition to the next. */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { type MetadataState, NO_LEADER, type PartitionState } from '../metadata/state.ts';
import type { LogNode } from '../node.ts';
import { settingsOf } from '../settings.ts';

export class MetadataRules implements InvariantMonitor<LogNode> {
  readonly #cluster: ObservedCluster<LogNode>;
  readonly #seen = new Map<NodeId, MetadataState>();
  readonly #latest: PartitionState[] = [];
  /** Called when the first broker applies a new version of the partition. */
  onChange: (partition: number) => void = () => {};

  constructor(cluster: ObservedCluster<LogNode>) {
    this.#cluster = cluster;
  }

  /** The newest state that any broker has applied. */
  latest(partition: number): PartitionState | undefined {
    return this.#latest[partition];
  }

  afterTurn({ id, program: { metadata } }: RunningNode<LogNode>): void {
    if (this.#seen.get(id) === metadata) return;
    this.#seen.set(id, metadata);
    const { nodes, topics } = metadata;
    const up = nodes.filter(({ isUp }) => isUp).map(({ node }) => node);
    if (!isDistinct(nodes.map(({ node }) => node)) || !isDistinct(nodes.map((each) => each.registration)))
      this.#fail('a broker or a registration is listed twice');
    if (!isDistinct(topics.map(({ name }) => name))) this.#fail('a topic is listed twice');
    let count = 0;
    for (const { partitions } of topics)
      for (const state of partitions) {
        const before = this.#latest[state.partition];
        const isNew = before === undefined || state.version > before.version;
        const problem =
          (state.partition === ++count ? undefined : 'is numbered out of sequence') ??
          leaderProblem(state, up) ??
          (isNew ? this.#replicaProblem(state) : undefined) ??
          (before && changeProblem(before, state));
        if (problem !== undefined)
          this.#fail(`partition ${state.partition} ${problem}: ${JSON.stringify(state)}`);
        else if (isNew) {
          this.#latest[state.partition] = state;
          this.onChange(state.partition);
        }
      }
  }

  #replicaProblem({ replicas, isr, eligible, minIsr }: PartitionState): string | undefined {
    const { nodes } = this.#cluster;
    if (!isDistinct(replicas) || replicas.some((broker) => nodes[broker - 1] === undefined))
      return 'has invalid replicas';
    if (minIsr !== Math.min(settingsOf(this.#cluster).minIsr, replicas.length)) return 'has the wrong minIsr';
    const complete = [...isr, ...eligible];
    if (!isDistinct(complete) || !complete.every((broker) => replicas.includes(broker)))
      return 'has an invalid ISR';
    return isr.length >= minIsr && eligible.length > 0 ? 'commits without its eligible replicas' : undefined;
  }

  /** Every broker is registered as up, and leadership has returned to the preferred replicas. */
  eventually(): void {
    const { nodes } = this.#cluster;
    if (nodes.some(({ program }) => program === null)) return;
    const fail = (message: string) => this.#cluster.fail({ invariant: 'leader-balance', message });
    for (const { id, program } of nodes)
      if (program!.metadata.nodes.filter(({ isUp }) => isUp).length < nodes.length)
        fail(`${id} considers a broker down`);
    for (const { partition, leader, replicas } of Object.values(this.#latest))
      if (leader !== replicas[0]) fail(`partition ${partition} is not led by its preferred replica`);
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'partition-metadata', message });
  }
}

function leaderProblem({ leader, isr, eligible }: PartitionState, up: readonly number[]): string | undefined {
  if (leader === NO_LEADER)
    return [...isr, ...eligible].some((each) => up.includes(each)) ? 'could have a leader' : undefined;
  if (!isr.includes(leader)) return 'has a leader outside its ISR';
  return isr.every((each) => up.includes(each)) ? undefined : 'has a broker in its ISR that is down';
}

/** A broker may apply several versions in one turn, and may be behind the others. */
function changeProblem(before: PartitionState, state: PartitionState): string | undefined {
  if (state.version < before.version) return undefined;
  if (state.version === before.version)
    return before === state || textOf(before) === textOf(state) ? undefined : 'has changed within a version';
  if (state.epoch < before.epoch + (state.leader === before.leader ? 0 : 1)) return 'reuses a leader epoch';
  return undefined;
}

function textOf({ leader, epoch, isr, eligible }: PartitionState): string {
  return `${leader} ${epoch} ${isr} ${eligible}`;
}

function isDistinct(all: readonly unknown[]): boolean {
  return new Set(all).size === all.length;
}
