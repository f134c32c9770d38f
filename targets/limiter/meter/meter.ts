/**
 * Measures usage per key across all nodes without storing the keys. Each node counts the increments that it
 * receives, and acknowledges them once they are durable. A query sums over all nodes, and fails if any is
 * unreachable.
 */
import {
  type Capture,
  DurableState,
  type Env,
  type NodeId,
  Reader,
  Writer,
  wholeCapture,
  wire,
} from '../../../src/index.ts';
import { RecentWrites } from '../../shared/recent-writes.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { CountMin } from './count-min.ts';
import { HyperLogLog } from './hyper-log-log.ts';
import type { Tally, Usage } from './tally.ts';

const QUERY_TIMEOUT_MS = 400;
/** Minimum time for which a node remembers request ids, for deduplication. */
const DEDUP_WINDOW_MS = 5000;
const cells = wire.list(wire.uint);

interface Waiting {
  readonly position: number;
  reply(): void;
}

/** A query that awaits the replies of other nodes. */
interface PendingQuery {
  readonly client: NodeId;
  readonly usage: Usage;
  readonly sinceMs: number;
  readonly missing: Set<NodeId>;
  readonly all: HyperLogLog;
  count: number;
}

export class Meter {
  readonly #env: Env<Message>;
  readonly #state: DurableState;
  readonly #counts: CountMin;
  readonly #keys = new HyperLogLog();
  readonly #waiting: Waiting[] = [];
  readonly #queries = new Map<number, PendingQuery>();
  readonly #recent = new RecentWrites();
  #rotatedMs = 0;
  #isReady = false;
  #lastId: number;

  constructor(env: Env<Message>, counts: CountMin, incarnation: number) {
    this.#env = env;
    this.#counts = counts;
    this.#lastId = incarnation;
    this.#state = new DurableState(env, {
      name: 'meter',
      segmentBytes: settingsOf(env).segmentBytes,
      owner: this,
    });
  }

  /** For invariants. */
  get journal(): Pick<DurableState, 'position' | 'durable'> {
    return this.#state;
  }

  start(): void {
    this.#state.recover(() => {
      this.#isReady = true;
    });
  }

  // ---- counting ---------------------------------------------------------------------------------

  onCount(client: NodeId, { id, key, amount }: Usage): void {
    if (!this.#isReady || !this.#recent.isNew(client, id)) return;
    this.#state.record().string(key).varint(amount);
    this.#add(key, amount);
    const reply = () =>
      this.#env.send(client, { kind: 'metered', metered: { id, outcome: 'ok', count: amount } });
    this.#waiting.push({ position: this.#state.position, reply });
  }

  #add(key: string, amount: number): void {
    this.#counts.add(key, amount);
    this.#keys.add(key);
  }

  endTurn(): void {
    if (this.#isReady) this.#state.flush();
  }

  onDurable(): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.position <= this.#state.durable)
      this.#waiting.shift()!.reply();
  }

  readRecord(from: Reader): void {
    this.#add(from.string(), from.varint());
  }

  capture(): Capture {
    const writer = new Writer().bytes(this.#keys.registers);
    cells.encode(this.#counts.save(), writer);
    return wholeCapture(writer.bytesCopy());
  }

  restore(part: Uint8Array): void {
    const reader = new Reader(part);
    this.#keys.join(reader.bytes());
    this.#counts.restore(cells.decode(reader));
  }

  onDiskError(operation: string, error: string): void {
    throw new Error(`the disk failed: ${operation}, ${error}`);
  }

  // ---- queries ----------------------------------------------------------------------------------

  /** An empty key requests the number of distinct keys. */
  onEstimate(client: NodeId, usage: Usage): void {
    const missing = new Set(this.#env.nodes);
    const sinceMs = this.#env.monotonic();
    this.#queries.set(++this.#lastId, { client, usage, sinceMs, missing, all: new HyperLogLog(), count: 0 });
    for (const node of this.#env.nodes)
      this.#env.send(node, { kind: 'tally-of', usage: { ...usage, id: this.#lastId } });
  }

  onTallyOf(node: NodeId, { id, key }: Usage): void {
    if (!this.#isReady) return;
    const registers = key === '' ? this.#keys.registers : new Uint8Array(0);
    const count = key === '' ? 0 : this.#counts.estimate(key);
    this.#env.send(node, { kind: 'tally', tally: { id, count, registers } });
  }

  onTally(node: NodeId, { id, count, registers }: Tally): void {
    const query = this.#queries.get(id);
    if (query === undefined || !query.missing.delete(node)) return;
    query.count += count;
    if (registers.length > 0) query.all.join(registers);
    if (query.missing.size > 0) return;
    const isCardinality = query.usage.key === '';
    this.#reply(id, query, isCardinality ? Math.round(query.all.estimate()) : query.count);
  }

  #reply(id: number, { client, usage }: PendingQuery, count: number | null): void {
    this.#queries.delete(id);
    const outcome = count === null ? 'unavailable' : 'ok';
    this.#env.send(client, { kind: 'metered', metered: { id: usage.id, outcome, count: count ?? 0 } });
  }

  tick(): void {
    const nowMs = this.#env.monotonic();
    if (nowMs - this.#rotatedMs >= DEDUP_WINDOW_MS) {
      this.#rotatedMs = nowMs;
      this.#recent.rotate();
    }
    for (const [id, query] of this.#queries)
      if (nowMs - query.sinceMs >= QUERY_TIMEOUT_MS) this.#reply(id, query, null);
  }
}
