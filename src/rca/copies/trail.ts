/** Where a value has been: which nodes received it, wrote it, synced it and lost it, and when. */
import type { Differences } from './differences.ts';
import { type Removal, StoredCopies, type StoredCopy } from './stored-copies.ts';
import { NEVER, type Transfer } from './transfers.ts';

export type ProcessEnd = 'power' | 'kill' | 'stop' | 'exit';

/** The time from the first sign that a process had the value until the end of that process. */
export interface MemoryCopy {
  readonly from: number;
  until: number;
  end: ProcessEnd | undefined;
}

/** A node's state at some moment. */
export type Holding =
  | { readonly state: 'never' }
  | { readonly state: 'memory'; readonly since: number }
  /** The node has passed a client's request on to a node that stored it, and has stored nothing itself. */
  | { readonly state: 'relayed'; readonly to: string }
  /** The node's files have had the value in this state without a gap, starting with `copy`. */
  | { readonly state: 'written' | 'durable'; readonly since: number; readonly copy: StoredCopy }
  /** The node's process ended when no file had the value. */
  | { readonly state: 'lost'; readonly at: number; readonly end: ProcessEnd }
  /** The value left the last of the node's files. */
  | { readonly state: 'removed'; readonly at: number; readonly removal: Removal; readonly copy: StoredCopy };

export type Loss = Extract<Holding, { readonly at: number }>;

export interface Downtime {
  readonly from: number;
  until: number;
  readonly end: ProcessEnd;
}

export class Trail {
  readonly differences: Differences;
  readonly nodes: readonly string[];
  /** All messages of the run, and those between machines that depend on the value. */
  readonly transfers: readonly Transfer[];
  readonly carriers: readonly Transfer[];
  readonly #memory = new Map<string, MemoryCopy[]>();
  readonly #files = new Map<string, StoredCopies>();
  readonly #downtimes = new Map<string, Downtime[]>();

  /** The messages that were sent at the moments in `statistics` depend on the value, but do not have it. */
  constructor(
    differences: Differences,
    transfers: readonly Transfer[],
    nodes: readonly string[],
    statistics: ReadonlySet<number> = new Set(),
  ) {
    this.differences = differences;
    this.nodes = nodes;
    this.transfers = transfers;
    this.carriers = transfers.filter(
      ({ from, to, sent }) => from !== to && differences.differsAt(sent) && !statistics.has(sent),
    );
    for (const node of nodes) {
      this.#memory.set(node, []);
      this.#files.set(node, new StoredCopies(differences));
      this.#downtimes.set(node, []);
    }
    const requests = this.carriers.filter(({ from }) => !nodes.includes(from));
    // A node that its client has left for another has a copy only if it stores the value or passes it on.
    const left = requests.filter(({ to }) => to !== requests.at(-1)!.to);
    const dismissals = this.carriers.filter(({ from, channel }) =>
      left.some((each) => each.to === from && each.channel === channel),
    );
    const receipts = new Set(this.carriers.flatMap((each) => (left.includes(each) ? [] : each.received)));
    const ignored = new Set(dismissals.map(({ sent }) => sent)).union(statistics);
    for (let at = 0; at < differences.end; at++)
      if (this.#files.has(differences.actions[at]!.node) && !ignored.has(at)) this.#add(at, receipts.has(at));
  }

  #add(at: number, isReceipt: boolean): void {
    const action = this.differences.actions[at]!;
    const [memory, downtimes] = [this.memoryOf(action.node), this.downtimesOf(action.node)];
    const present = memory.at(-1)?.until === NEVER ? memory.at(-1) : undefined;
    const downtime = downtimes.at(-1)?.until === NEVER ? downtimes.at(-1) : undefined;
    this.#files.get(action.node)!.add(action, at);
    if (action.kind !== 'lifecycle') {
      // The pages of a mapped file are examined after the end of their process.
      const hasValue = isReceipt || (action.kind !== 'mapped-write' && this.differences.differsAt(at));
      if (hasValue && present === undefined) memory.push({ from: at, until: NEVER, end: undefined });
    } else if (action.what.kind === 'started') {
      if (downtime) downtime.until = at;
    } else if (action.what.kind === 'killed' || action.what.kind === 'exited') {
      const how = action.what.kind === 'exited' ? 'exit' : action.what.ending?.how;
      const end = how === 'power' || how === 'exit' ? how : how === 'stopped' ? 'stop' : 'kill';
      if (present) Object.assign(present, { until: at, end });
      if (!downtime) downtimes.push({ from: at, until: NEVER, end });
    }
  }

  memoryOf(node: string): MemoryCopy[] {
    return this.#memory.get(node)!;
  }

  filesOf(node: string): readonly StoredCopy[] {
    return this.#files.get(node)!.all;
  }

  downtimesOf(node: string): Downtime[] {
    return this.#downtimes.get(node)!;
  }

  /** The messages with the value that the node had read by then, in that order. */
  receiptsOf(node: string, until: number): Transfer[] {
    return this.carriers
      .filter(({ to, received }) => to === node && received <= until && received < this.differences.end)
      .sort((a, b) => a.received - b.received);
  }

  holding(node: string, at: number): Holding {
    const copies = this.filesOf(node).filter(({ written }) => written <= at);
    const memory = this.memoryOf(node).findLast(({ from }) => from <= at);
    const period = lastPeriod(copies);
    const durable = period.toSorted((a, b) => a.synced - b.synced).find(({ synced }) => synced <= at);
    if (period.some(({ removed }) => removed > at)) {
      if (durable) return { state: 'durable', since: durable.synced, copy: durable };
      return { state: 'written', since: period[0]!.written, copy: period[0]! };
    }
    // Of the copies that were removed together, the first is the write of the value itself.
    const removed = Math.max(-1, ...copies.map((each) => each.removed));
    const copy = copies.find((each) => each.removed === removed);
    const receipt = this.receiptsOf(node, at).find(({ received }) => received > removed);
    if (copy && receipt === undefined) return { state: 'removed', at: removed, removal: copy.removal!, copy };
    if (memory === undefined) return { state: 'never' };
    const relay = copy === undefined ? this.#relay(node, at) : undefined;
    if (relay !== undefined) return { state: 'relayed', to: relay.to };
    if (memory.until <= at) return { state: 'lost', at: memory.until, end: memory.end! };
    return { state: 'memory', since: copy ? receipt!.received : memory.from };
  }

  /** A write to a mapped file is seen only later, so a node with such files may have stored the value. */
  #relay(node: string, at: number): Transfer | undefined {
    const [request] = this.receiptsOf(node, at);
    if (request === undefined || this.nodes.includes(request.from) || this.hasMappedCopy) return undefined;
    const sent = this.carriers.filter(
      ({ from, to, sent }) => from === node && sent <= at && this.#files.has(to),
    );
    // A node is replicating the value if it sends that to several others, or only after its response.
    const response = this.transfers.find(
      ({ from, channel, sent }) => from === node && channel === request.channel && sent > request.received,
    );
    const isSingle = sent.every(({ to }) => to === sent[0]!.to);
    return isSingle && sent.some((each) => each.sent < (response?.sent ?? NEVER))
      ? sent.find(({ to }) => this.filesOf(to).some(({ written }) => written <= at))
      : undefined;
  }

  /**
   * Whether the size of a node's file, or of a message to a node, depends on the value. A client's request
   * counts too, because a node may add its length to an offset, and yet store the value in a fixed size.
   */
  get isResized(): boolean {
    const sends = this.carriers.filter(({ to }) => this.#files.has(to));
    const writes = this.nodes.flatMap((node) => this.filesOf(node).map(({ written }) => written));
    return [...sends.map(({ sent }) => sent), ...writes].some((at) => this.differences.isResizedAt(at));
  }

  get hasMappedCopy(): boolean {
    return this.nodes.some((node) => this.filesOf(node).some(({ isMapped }) => isMapped));
  }

  holders(at: number): string[] {
    return this.nodes.filter((node) => isHeld(this.holding(node, at)));
  }

  /** No node has the value, and no message with the value arrives later. */
  isGone(at: number): boolean {
    const isInFlight = ({ to, sent, received }: Transfer): boolean =>
      this.nodes.includes(to) && sent <= at && received > at && received !== NEVER;
    return this.holders(at).length === 0 && !this.carriers.some(isInFlight);
  }

  /** The first of the messages that led to this one. A node's receipts before `since` do not count. */
  originOf(transfer: Transfer, since: (node: string) => number): Transfer {
    const { from, sent } = transfer;
    const earlier = this.nodes.includes(from) ? this.receiptsOf(from, sent).at(-1) : undefined;
    return earlier !== undefined && earlier.received > since(from) ? this.originOf(earlier, since) : transfer;
  }

  /** The last request of a client operation, and the last response that its client has read. */
  exchangeOf(op: number): { readonly request: Transfer; readonly response: Transfer } | undefined {
    const { differences, nodes } = this;
    const [invoked, completed] = [differences.invokedAt(op), differences.completedAt(op)];
    // A client may act on a response before it has read the last bytes, such as the end of a line.
    const during = this.transfers.filter(({ sent, firstRead }) => sent > invoked && firstRead < completed);
    const requests = during.filter(
      ({ from, sent }) => !nodes.includes(from) && differences.actions[sent]!.operation === op,
    );
    const response = during.findLast(
      ({ from, channel }) => nodes.includes(from) && requests.some((each) => each.channel === channel),
    );
    const request = requests.findLast(
      ({ channel, received }) => channel === response?.channel && received < response.sent,
    );
    return request && response && { request, response };
  }
}

/** The copies since the node's files last lacked the value. A database may move it from page to page. */
function lastPeriod(copies: readonly StoredCopy[]): StoredCopy[] {
  let [start, end] = [0, -1];
  for (const [i, { written, removed }] of copies.entries()) {
    if (written > end) start = i;
    end = Math.max(end, removed);
  }
  return copies.slice(start);
}

export function isHeld({ state }: Holding): boolean {
  return state === 'memory' || state === 'written' || state === 'durable';
}

export function isLoss(holding: Holding): holding is Loss {
  return holding.state === 'lost' || holding.state === 'removed';
}

/** The program itself has not discarded the value. */
export function isByCrash(loss: Loss): boolean {
  return (
    loss.state === 'lost' || loss.removal === 'power' || loss.removal === 'name' || loss.removal === 'wipe'
  );
}
