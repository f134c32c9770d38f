/** A small log service that executes a list of operations, correctly or with various injected faults. */
import type { NewOp } from '../../../src/index.ts';

export const DEFECTS = [
  'lose',
  'again',
  'skip',
  'double',
  'abort',
  'own',
  'clash',
  'swap',
  'strange',
  'early',
] as const;
export type Defect = (typeof DEFECTS)[number];

export interface Draft {
  readonly thread: number;
  readonly f: 'send' | 'poll' | 'txn' | 'assign' | 'subscribe' | 'drain';
  /** Seeks to the beginning of the assigned keys. */
  readonly seeks: boolean;
  /** A subscribed consumer loses and regains its keys, both before and during the operation. */
  readonly rebalances: boolean;
  /** Keys to send to, poll in between, or assign. */
  readonly keys: readonly string[];
  readonly lasts: number;
  readonly outcome: 'ok' | 'fail' | 'info' | 'open';
  /** An indeterminate operation takes effect. */
  readonly isDone: boolean;
  readonly defect: Defect | undefined;
}

type Pair = [offset: number, value: number];
type Sent = ['send', string, Pair];
type Micro =
  | ['send', string, number | Pair]
  | ['poll']
  | ['poll', Record<string, Pair[]>]
  | ['rebalance', readonly string[]];

interface Consumer {
  assigned: readonly string[];
  isSubscribed: boolean;
  readonly next: Map<string, number>;
}

const POLLED_MAX = 2;
const KEYS = ['a', 'b'];

export class SimulatedLog {
  readonly #logs = new Map<string, number[]>(KEYS.map((key) => [key, []]));
  readonly #consumers = new Map<number, Consumer>();
  /** The consumer group's committed offsets, where its next member starts. */
  readonly #committed = new Map<string, number>();
  readonly #isGroup: boolean;
  /** Sends that took effect before their operation completed, by value. */
  readonly #early = new Map<number, Sent>();
  #value = 0;

  /** `isGroup`: consumers resume where others left off, not from the beginning. */
  constructor({ isGroup }: { readonly isGroup: boolean }) {
    this.#isGroup = isGroup;
  }

  /** The value of an operation's invocation. */
  requested({ f, keys, seeks, defect }: Draft): unknown {
    if (f === 'assign' || f === 'subscribe') return seeks ? { keys, seek: 'beginning' } : keys;
    if (f === 'drain') return [['poll']];
    return keys.map((key, i): Micro => {
      if (f === 'poll' || (f === 'txn' && i % 2 === 0)) return ['poll'];
      const micro: Micro = ['send', key, ++this.#value];
      if (defect === 'early') this.#early.set(this.#value, this.#send(micro, defect));
      return micro;
    });
  }

  /** Applies the operation immediately and returns its result. */
  answer(draft: Draft, process: number, value: unknown): unknown {
    const consumer = this.#consumers.get(process) ?? { assigned: KEYS, isSubscribed: false, next: new Map() };
    this.#consumers.set(process, consumer);
    if (draft.f === 'assign' || draft.f === 'subscribe') {
      consumer.assigned = [...new Set(draft.keys)];
      consumer.isSubscribed = draft.f === 'subscribe';
      for (const key of consumer.next.keys()) if (!draft.keys.includes(key)) consumer.next.delete(key);
      if (draft.seeks) for (const key of draft.keys) consumer.next.set(key, 0);
      return value;
    }
    const isMoved = draft.rebalances && consumer.isSubscribed;
    if (isMoved) consumer.next.clear();
    const output = this.#txn(draft, consumer, value as Micro[]);
    for (const [key, next] of consumer.next) this.#committed.set(key, next);
    return output;
  }

  /** Applies a failed operation anyway. */
  leak(value: unknown): void {
    for (const micro of value as Micro[]) if (micro[0] === 'send') this.#store(micro[1], micro[2] as number);
  }

  #txn({ defect, rebalances }: Draft, consumer: Consumer, micros: readonly Micro[]): Micro[] {
    const sends = micros.filter((micro) => micro[0] === 'send');
    const inOrder = defect === 'swap' ? sends.toReversed() : sends;
    const stored = () =>
      inOrder.map((send) => this.#early.get(send[2] as number) ?? this.#send(send, defect));
    const early = defect === 'own' ? stored() : undefined;
    const polls = micros.flatMap((micro, i) => {
      if (micro[0] !== 'poll') return [micro];
      const isMoved = rebalances && consumer.isSubscribed && i > 0;
      if (isMoved) consumer.next.clear();
      const polled = this.#poll(consumer, defect);
      return isMoved ? [['rebalance', consumer.assigned] satisfies Micro, polled] : [polled];
    });
    const done = early ?? stored();
    return polls.map((micro) => done.find((send) => micro[0] === 'send' && send[2][1] === micro[2]) ?? micro);
  }

  #send([, key, value]: Micro, defect: Defect | undefined): Sent {
    const list = this.#logs.get(key as string)!;
    const offset = 2 * list.length;
    if (defect !== 'lose') this.#store(key as string, value as number);
    if (defect === 'double') this.#store(key as string, value as number);
    return ['send', key as string, [defect === 'clash' && offset > 0 ? offset - 2 : offset, value as number]];
  }

  #store(key: string, value: number): void {
    this.#logs.get(key)!.push(value);
  }

  #poll(consumer: Consumer, defect: Defect | undefined): Micro {
    const observed: Record<string, Pair[]> = {};
    for (const key of consumer.assigned) {
      const log = this.#logs.get(key)!;
      const jump = defect === 'again' ? -1 : defect === 'skip' ? 1 : 0;
      const start = this.#isGroup ? (this.#committed.get(key) ?? 0) : 0;
      const from = Math.max(0, (consumer.next.get(key) ?? start) + jump);
      const pairs = log.slice(from, from + POLLED_MAX).map((value, i): Pair => [2 * (from + i), value]);
      if (defect === 'strange') pairs.push([2 * log.length + 40, 99]);
      if (pairs.length > 0) observed[key] = pairs;
      consumer.next.set(key, from + pairs.length);
    }
    return ['poll', observed];
  }
}

/** Executes the drafts thread by thread; each takes effect at its completion. */
export function executedOps(
  drafts: readonly Draft[],
  { isGroup, correct }: { readonly isGroup: boolean; readonly correct: boolean },
): NewOp[] {
  const log = new SimulatedLog({ isGroup });
  const threads = [...new Set(drafts.map(({ thread }) => thread))];
  const ops: NewOp[] = [];
  const queues = threads.map((thread) => drafts.filter((draft) => draft.thread === thread));
  const busy = threads.map(() => ({ left: 0, requested: undefined as unknown }));
  const processes = [...threads];
  for (let timeNs = 0; queues.some((queue) => queue.length > 0); timeNs++) {
    const at = timeNs % threads.length;
    const draft = correct && queues[at]![0] ? { ...queues[at]![0], defect: undefined } : queues[at]![0];
    if (draft === undefined) continue;
    const f = draft.f === 'drain' ? 'poll' : draft.f;
    const common = { process: processes[at]!, f, timeNs: timeNs * 1e6 };
    if (busy[at]!.requested === undefined) {
      busy[at] = { left: draft.lasts, requested: log.requested(draft) };
      ops.push({ ...common, type: 'invoke', value: busy[at]!.requested });
    }
    if (busy[at]!.left-- > 0) continue;
    const value = busy[at]!.requested;
    queues[at]!.shift();
    busy[at] = { left: 0, requested: undefined };
    const { outcome } = draft;
    if (outcome === 'fail' && draft.defect === 'abort' && !f.endsWith('e') && f !== 'assign') log.leak(value);
    const output =
      outcome === 'ok' || (outcome !== 'fail' && draft.isDone)
        ? log.answer(draft, processes[at]!, value)
        : value;
    if (outcome !== 'open') ops.push({ ...common, type: outcome, value: outcome === 'ok' ? output : value });
    if (outcome === 'info' || outcome === 'open') processes[at]! += 10;
  }
  return ops;
}
