/**
 * Builds the dependency graph of a predicate history, using Adya's definitions ("Weak Consistency", MIT 1999,
 * chapter 3). A predicate read selects a version of every record of the key: the inserted version of those it
 * returns, and the unborn or dead version of all others. The edges are:
 * - ww from a record's inserter to its deleter;
 * - wr from the inserter to each read that contains the record, and from the deleter to each later read that
 *   lacks it;
 * - rw from a read that contains a record to its deleter: an *item* anti-dependency;
 * - rw from a read that lacks a not yet deleted record to its inserter: a *predicate* anti-dependency. See
 *   `lines.ts` for records that are never deleted, and `inferences.ts` for deletable ones.
 */
import { type CheckContext, NONE, TYPE } from '../../src/index.ts';
import { type DependencyGraph, GraphBuilder } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { momentCount, OrderEdges, ordersOf } from '../lib/transactions/orders.ts';
import { type Inferences, REASONS } from './inferences.ts';
import { Lines } from './lines.ts';
import { lifeOf, type Predicates } from './predicates.ts';

/** Edges other than data dependencies: process order, real-time order, and the edge out of a moment. */
const ORDER_EDGES = 4;

/**
 * Cumulative layers of edges: item dependencies; predicate anti-dependencies; inferences about deletable
 * records from what was observed together; inferences from real time.
 */
export const LAYERS = ['item', 'predicate', 'together', 'realtime'] as const;
export type Layer = (typeof LAYERS)[number];

export interface GraphInput extends Pick<CheckContext, 'realtime'> {
  readonly layer: Layer;
  readonly inferences: Inferences;
}

export function graphOf(predicates: Predicates, input: GraphInput): DependencyGraph {
  const { table } = predicates;
  const orders = ordersOf(table, { realtime: input.realtime !== false });
  const lines = input.layer === 'item' ? undefined : new Lines(predicates);
  const firstMoment = table.rowCount + (lines?.relayCount ?? 0);
  const nodeCount = firstMoment + momentCount(orders);
  const edgesGuess =
    2 * table.f.length + ORDER_EDGES * table.rowCount + predicates.observations.readers.length;
  const graph = new GraphBuilder({ nodeCount, edgesGuess });
  const orderEdges = new OrderEdges(orders, firstMoment);
  const recordEdges = new RecordEdges(predicates, { lines, graph, input });
  for (let txn = 0; txn < table.rowCount; txn++) {
    graph.next();
    if (table.outcome[txn] === TYPE.fail) continue;
    recordEdges.ofTxn(txn);
    orderEdges.ofRow(txn, graph);
  }
  lines?.addRelays(graph, table.rowCount);
  orderEdges.ofMoments(graph);
  return graph.graph(table.rowCount);
}

interface Parts {
  readonly lines: Lines | undefined;
  readonly graph: GraphBuilder;
  readonly input: GraphInput;
}

class RecordEdges {
  readonly #predicates: Predicates;
  readonly #lines: Lines | undefined;
  readonly #graph: GraphBuilder;
  readonly #inferences: Inferences;
  /** How many inference rules apply; `own` is an ordinary anti-dependency. */
  readonly #depth: number;
  /** By key: positions of the records that the transaction inserted, and that transaction. */
  readonly #ownFrom: Int32Array;
  readonly #ownTo: Int32Array;
  readonly #ownOf: Int32Array;

  constructor(predicates: Predicates, { lines, graph, input }: Parts) {
    const { keyCount } = predicates.table;
    this.#predicates = predicates;
    this.#lines = lines;
    this.#graph = graph;
    this.#inferences = input.inferences;
    this.#depth = LAYERS.indexOf(input.layer);
    this.#ownFrom = new Int32Array(keyCount);
    this.#ownTo = new Int32Array(keyCount);
    this.#ownOf = new Int32Array(keyCount).fill(NONE);
  }

  ofTxn(txn: number): void {
    const { table, codes, records } = this.#predicates;
    const isOk = table.outcome[txn] === TYPE.ok;
    if (isOk) this.#noteOwn(txn);
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      if (table.f[micro] === codes.read) {
        if (isOk && !records.ambiguous.has(table.key[micro]!)) this.#ofRead(txn, micro);
      } else if (table.f[micro] === codes.insert) this.#ofInsert(micro);
    }
    for (const { to, type, reason } of this.#inferences.get(txn) ?? []) {
      if (REASONS.indexOf(reason) < this.#depth) this.#graph.edge(to, type);
    }
  }

  #noteOwn(txn: number): void {
    const { table, codes, records } = this.#predicates;
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      const slot = records.slotOf[micro]!;
      const position = slot === NONE || this.#lines === undefined ? NONE : this.#lines.position[slot]!;
      if (position === NONE || table.f[micro] !== codes.insert) continue;
      const key = table.key[micro]!;
      const isFirst = this.#ownOf[key] !== txn;
      this.#ownOf[key] = txn;
      this.#ownFrom[key] = isFirst ? position : Math.min(this.#ownFrom[key]!, position);
      this.#ownTo[key] = isFirst ? position + 1 : Math.max(this.#ownTo[key]!, position + 1);
    }
  }

  #ofInsert(micro: number): void {
    const { records, observations } = this.#predicates;
    const slot = records.slotOf[micro]!;
    if (slot === NONE || records.insertAt[slot] !== micro) return;
    // A record deleted by its own inserter was never a version visible to others.
    if (lifeOf(this.#predicates, slot) === 'passing') return;
    for (let i = observations.readersStart[slot]!; i < observations.readersStart[slot + 1]!; i++) {
      this.#graph.edge(observations.readers[i]!, EDGE.wr);
    }
    if (records.deleter[slot]! >= 0) this.#graph.edge(records.deleter[slot]!, EDGE.ww);
  }

  #ofRead(txn: number, micro: number): void {
    const { table, records } = this.#predicates;
    const key = table.key[micro]!;
    const hasOwn = this.#ownOf[key] === txn;
    const own = hasOwn ? { from: this.#ownFrom[key]!, to: this.#ownTo[key]! } : { from: 0, to: 0 };
    this.#lines?.edgesOfRead(this.#graph, { micro, own, firstRelay: table.rowCount });
    if (!records.hasDeletes) return;
    for (let i = table.at[micro]!; i < table.at[micro]! + table.length[micro]!; i++) {
      const slot = records.slots.find(key, table.words[i]!);
      if (slot !== NONE && lifeOf(this.#predicates, slot) === 'deletable' && records.deleter[slot]! >= 0) {
        this.#graph.edge(records.deleter[slot]!, EDGE.rw);
      }
    }
  }
}
