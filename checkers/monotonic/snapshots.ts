/**
 * Operations that return maps of counters: an `inc` returns `{key: new}`, and a read `{key: value, …}`. An
 * operation that saw less of any key comes first. A cycle of these orders, with the order of a process or of
 * real time, is an anomaly. Relay nodes keep the number of edges linear.
 */
import type { Anomaly, History } from '../../src/index.ts';
import { describeOp } from '../lib/describe-op.ts';
import { textSide } from '../lib/mismatch.ts';
import { components } from '../lib/transactions/components.ts';
import type { ObservationsInput } from './observations.ts';

type Counts = Readonly<Record<string, number | null>>;

interface Snapshot {
  /** The index of the invocation. */
  readonly index: number;
  readonly counts: Counts;
  readonly isIncrement: boolean;
}

export function isCounts(value: unknown): value is Counts {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((each) => each === null || Number.isFinite(each));
}

export class Snapshots {
  readonly #input: ObservationsInput;
  readonly #all: Snapshot[] = [];
  /** The successors of each node. The snapshots come first, and then the relay nodes. */
  readonly #edges: number[][] = [];

  constructor(input: ObservationsInput) {
    this.#input = input;
  }

  get count(): number {
    return this.#all.length;
  }

  add(snapshot: Snapshot): void {
    this.#all.push(snapshot);
    this.#edges.push([]);
  }

  check(): void {
    if (this.count === 0) return;
    this.#orderByValues();
    this.#orderByTime();
    const offsets = new Int32Array(this.#edges.length + 1);
    for (const [node, next] of this.#edges.entries()) offsets[node + 1] = offsets[node]! + next.length;
    const targets = Int32Array.from(this.#edges.flat());
    const graph = {
      nodeCount: this.#edges.length,
      offsets,
      targets,
      types: new Uint8Array(targets.length).fill(1),
    };
    for (const nodes of components(graph))
      this.#input.findings.add('nonmonotonic-cycle', () =>
        explain(this.#input.history, this.#cycleIn(nodes)),
      );
  }

  /** Adds a relay node that follows `node` and the earlier relay. */
  #relayAfter(node: number, earlier: number | undefined): number {
    const relay = this.#edges.push([]) - 1;
    this.#edges[node]!.push(relay);
    if (earlier !== undefined) this.#edges[earlier]!.push(relay);
    return relay;
  }

  #orderByValues(): void {
    const byKey = new Map<string, { node: number; value: number; isIncrement: boolean }[]>();
    for (const [node, { index, counts, isIncrement }] of this.#all.entries()) {
      for (const [name, value] of Object.entries(counts)) {
        const key = JSON.stringify([this.#input.history.keyAt(index), name]);
        if (!byKey.has(key)) byKey.set(key, []);
        byKey.get(key)!.push({ node, value: value ?? -Number.MAX_VALUE, isIncrement });
      }
    }
    for (const seen of byKey.values()) {
      seen.sort((a, b) => a.value - b.value || Number(b.isIncrement) - Number(a.isIncrement));
      // `relay` follows the snapshots with the current value, and `below` follows all earlier ones.
      let relay: number | undefined;
      let below: number | undefined;
      for (const [i, { node, value, isIncrement }] of seen.entries()) {
        const previous = seen[i - 1];
        if (previous?.value !== value || previous.isIncrement) {
          below = relay;
          relay = this.#relayAfter(node, below);
        } else this.#edges[node]!.push(relay!);
        if (below !== undefined) this.#edges[below]!.push(node);
        // Each of two increments to the same value must precede the other.
        if (isIncrement && previous?.value === value) this.#edges[node]!.push(previous.node);
      }
    }
  }

  #orderByTime(): void {
    const { history, order } = this.#input;
    const nodes = new Map(this.#all.map(({ index }, node) => [index, node]));
    const relays = new Map<unknown, number>();
    for (let i = 0; i < history.length; i++) {
      const isInvocation = history.typeAt(i) === 'invoke';
      const node = nodes.get(isInvocation ? i : history.pairOf(i));
      if (node === undefined) continue;
      const scope = order === 'realtime' ? 'all' : history.processAt(i);
      const relay = relays.get(scope);
      if (!isInvocation) relays.set(scope, this.#relayAfter(node, relay));
      else if (relay !== undefined) this.#edges[relay]!.push(node);
    }
  }

  /** The cycle with the fewest snapshots through the first node of a component, by breadth-first search. */
  #cycleIn(nodes: Int32Array): Snapshot[] {
    const start = nodes[0]!;
    const unvisited = new Set(nodes);
    const parents = new Map<number, number>();
    const queue = [start];
    for (const from of queue) {
      const reached = [from];
      for (const node of reached) {
        for (const next of this.#edges[node]!) {
          if (!unvisited.delete(next)) continue;
          parents.set(next, from);
          (next < this.count ? queue : reached).push(next);
        }
      }
    }
    const cycle = [start];
    for (let node = parents.get(start)!; node !== start; node = parents.get(node)!) cycle.push(node);
    return cycle.reverse().map((node) => this.#all[node]!);
  }
}

function explain(history: History, cycle: readonly Snapshot[]): Omit<Anomaly, 'type'> {
  const ops = cycle.map(({ index }) => index);
  const [start, end] = [cycle[0]!, cycle.at(-1)!];
  return {
    message: `operations ${ops.join(', ')} have no order in which every counter only grows`,
    mismatch: {
      subject: `the order of ${describeOp(history, start.index)} and ${describeOp(history, end.index)}`,
      expected: textSide(`op ${start.index} before op ${end.index}, as the rest of the cycle requires`),
      observed: textSide(`op ${end.index} first, because ${reasonOf(history, end, start)}`),
    },
    steps: cycle.map((first, i) => {
      const second = cycle[(i + 1) % cycle.length]!;
      return `Operation ${first.index} precedes operation ${second.index}, because ${reasonOf(history, first, second)}.`;
    }),
    ops,
    rulesOut: ['linearizable'],
  };
}

function reasonOf(history: History, first: Snapshot, second: Snapshot): string {
  const isSameObject = history.keyAt(first.index) === history.keyAt(second.index);
  for (const [key, value] of isSameObject ? Object.entries(first.counts) : []) {
    const later = second.counts[key];
    if (later === undefined) continue;
    if (first.isIncrement && later === value)
      return `it incremented key ${key} to ${value}, which operation ${second.index} returned`;
    if (later !== null && (value === null || value < later))
      return `it returned ${value} for key ${key}, and operation ${second.index} returned ${later}`;
  }
  return `it completed before operation ${second.index} began`;
}
