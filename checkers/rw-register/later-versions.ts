/**
 * The successors of a version according to one source of version order, and the edges to their writers. Large
 * sets of edges go through relays; see `spans.ts`.
 *
 * Many real-time edges are redundant: if the writer of a later version read another version that is also
 * later, the dependency between those two writers already implies the edge, unless ww must be distinguished
 * from wr. If all writes follow reads, almost no edges remain.
 */
import { NONE } from '../../src/index.ts';
import type { GraphBuilder } from '../lib/transactions/dependency-graph.ts';
import { type Lists, lengthOf } from './lists.ts';
import type { RealTime } from './real-time.ts';
import type { Registers } from './registers.ts';
import { Spans } from './spans.ts';
import type { VersionOrders } from './version-orders.ts';

/** Edges to the writers of all versions after v. */
export interface Edges {
  readonly v: number;
  /** A version to exclude: the one the transaction wrote itself, or else v. */
  readonly own: number;
  readonly type: number;
}

export interface LaterVersions {
  /** Whether this source also yields ww edges. */
  readonly isOfWrites: boolean;
  readonly relayCount: number;
  edges(graph: GraphBuilder, edges: Edges): void;
  /** Adds the relays, which are numbered after all earlier nodes and relays. */
  addRelays(graph: GraphBuilder): void;
}

interface Settings {
  readonly hasWw: boolean;
  readonly directMax: number;
}

export function laterVersions(
  registers: Registers,
  { next, before, seen, time, isTimeImplied }: VersionOrders,
  { hasWw, directMax }: Settings,
): LaterVersions[] {
  const { table, writes, readers, accesses } = registers;
  let firstRelay = table.rowCount;
  const spansOf = (lists: Lists, hasRelays: (list: number) => boolean): Spans => {
    const nodes = lists.items.map((v) => (v < accesses.firstInitial ? writes.writer[v]! : NONE));
    const spans = new Spans({ lists, nodes, firstRelay, hasRelays, directMax });
    firstRelay += spans.relayCount;
    return spans;
  };
  // With few readers or few preceding versions, direct edges are cheaper than a relay tree.
  const isLarge = (lists: Lists) => (v: number) =>
    lengthOf(lists, v) > directMax && lengthOf(readers, v) > directMax;
  const listed = (lists: Lists, isOfWrites: boolean, position?: Int32Array) =>
    new ListedAfter({
      registers,
      lists,
      position,
      spans: spansOf(lists, isLarge(lists)),
      isOfWrites,
      directMax,
    });
  const found: LaterVersions[] = [listed(next, false, positionsIn(next, accesses.versionCount))];
  if (seen !== undefined) found.push(listed(seen, hasWw));
  if (time === undefined) return found;
  const spans = spansOf(time.found, (key) => lengthOf(time.found, key) > directMax);
  const reported = isTimeImplied ? before : undefined;
  return [
    ...found,
    new FoundAfter({ registers, time, before: reported, spans, isOfWrites: hasWw, directMax }),
  ];
}

/**
 * By version: its index in the lists. If it is in two, the first is used, which is not an initial version's.
 */
function positionsIn({ items }: Lists, versionCount: number): Int32Array {
  const position = new Int32Array(versionCount).fill(NONE);
  for (let i = items.length - 1; i >= 0; i--) position[items[i]!] = i;
  return position;
}

interface ListedParts {
  readonly registers: Registers;
  readonly lists: Lists;
  /** By version; undefined if the lists are short enough to scan. */
  readonly position: Int32Array | undefined;
  readonly spans: Spans;
  readonly isOfWrites: boolean;
  readonly directMax: number;
}

/** Stores an explicit list of successors per version. */
class ListedAfter implements LaterVersions {
  readonly isOfWrites: boolean;
  readonly #parts: ListedParts;

  constructor(parts: ListedParts) {
    this.isOfWrites = parts.isOfWrites;
    this.#parts = parts;
  }

  get relayCount(): number {
    return this.#parts.spans.relayCount;
  }

  edges(graph: GraphBuilder, { v, own, type }: Edges): void {
    const { lists, spans, registers, position, directMax } = this.#parts;
    const { writes, accesses } = registers;
    const from = lists.start[v]!;
    const to = lists.start[v + 1]!;
    if (to - from <= directMax) {
      for (let i = from; i < to; i++) {
        const version = lists.items[i]!;
        if (version < accesses.firstInitial && version !== own) graph.edge(writes.writer[version]!, type);
      }
      return;
    }
    const ownPosition = position?.[own] ?? from + lists.items.subarray(from, to).indexOf(own);
    spans.edgesBut(graph, v, { from, to, type, without: own === v ? [] : [ownPosition] });
  }

  addRelays(graph: GraphBuilder): void {
    this.#parts.spans.addRelays(graph);
  }
}

interface FoundParts {
  readonly registers: Registers;
  readonly time: RealTime;
  /** By version: the version that its writer had read; undefined if that is not used. */
  readonly before: Int32Array | undefined;
  readonly spans: Spans;
  readonly isOfWrites: boolean;
  readonly directMax: number;
}

/**
 * Stores each version's successors as a span of its key's versions, sorted by when they were last observed.
 */
class FoundAfter implements LaterVersions {
  readonly isOfWrites: boolean;
  readonly #parts: FoundParts;
  /** By version: its index in that order. */
  readonly #position: Int32Array;

  constructor(parts: FoundParts) {
    this.isOfWrites = parts.isOfWrites;
    this.#parts = parts;
    this.#position = new Int32Array(parts.registers.accesses.versionCount).fill(NONE);
    parts.time.found.items.forEach((version, position) => {
      this.#position[version] = position;
    });
  }

  get relayCount(): number {
    return this.#parts.spans.relayCount;
  }

  edges(graph: GraphBuilder, edges: Edges): void {
    const { v, own, type } = edges;
    const { time, registers, spans, directMax } = this.#parts;
    const [from, to] = [time.from[v]!, time.to[v]!];
    if (to - from > directMax) {
      const without = [this.#position[v]!, this.#position[own]!].sort((a, b) => a - b);
      spans.edgesBut(graph, registers.writes.keyOf[v]!, { from, to, type, without });
      return;
    }
    for (let position = from; position < to; position++) {
      const version = time.found.items[position]!;
      if (version === v || version === own || version >= registers.accesses.firstInitial) continue;
      if (!this.#isReported(v, version)) graph.edge(registers.writes.writer[version]!, type);
    }
  }

  /** True if the writer of the later version read v, or another version that is later than v. */
  #isReported(v: number, later: number): boolean {
    const { time, registers, before } = this.#parts;
    const read = before?.[later] ?? NONE;
    if (read === NONE) return false;
    const { writer } = registers.writes;
    // Accept only an earlier row, so that versions in a cycle do not make each other's edges redundant.
    if (writer[read]! > writer[later]!) return false;
    return read === v || time.firstLeft[v]! < time.lastFound[read]!;
  }

  addRelays(graph: GraphBuilder): void {
    this.#parts.spans.addRelays(graph);
  }
}
