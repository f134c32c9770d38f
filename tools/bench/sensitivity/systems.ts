/** A correct in-memory system for each workload that the benchmark measures. */
import type { Completion, Invocation, WorkloadOptions } from '../../../src/index.ts';
import { ACCOUNTS, BALANCE } from '../../../workloads/bank.ts';
import { insertionIndexOf } from '../../../workloads/shared/sequence-positions.ts';
import { GeoStore } from '../../../workloads/testing/geo-store.ts';
import { LogService } from '../../../workloads/testing/log-service.ts';
import { RevisionStore } from '../../../workloads/testing/revision-store.ts';
import { SerialStore, type System } from './system.ts';

type List = readonly unknown[];
type MicroOp = readonly [f: string, key: number, value: unknown];

const REJECTED: Completion = { type: 'fail', error: 'precondition-failed' };
const READS: ReadonlySet<string> = new Set(['read', 'effects', 'r', 'rp', 'poll', 'watch', 'backup']);
const ADMINISTRATION: ReadonlySet<string> = new Set(['assign', 'subscribe', 'compact', 'restore']);

export function kindOf({ f, value }: Invocation): 'read' | 'update' | 'other' {
  if (ADMINISTRATION.has(f)) return 'other';
  const isRead = f === 'txn' ? (value as MicroOp[]).every(([name]) => READS.has(name)) : READS.has(f);
  return isRead ? 'read' : 'update';
}

function ok(value: unknown): Completion {
  return { type: 'ok', value };
}

function without(list: List, element: unknown): List {
  return list.includes(element) ? list.filter((each) => each !== element) : list;
}

function replicaOf(process: number, { nodeCount }: WorkloadOptions): string {
  return `n${1 + (process % nodeCount)}`;
}

function counters(): System {
  return new SerialStore<number>(0, ({ op: { f, key, value } }, { get, set }) => {
    if (f !== 'read') set(key, get(key) + Number(value ?? 1));
    return ok(value ?? get(key));
  });
}

function queues(): System {
  return new SerialStore<List>([], ({ op: { f, key, value } }, { get, set }) => {
    const list = get(key);
    if (f === 'dequeue' && list.length === 0) return { type: 'fail', error: 'empty' };
    set(key, f === 'enqueue' ? [...list, value] : list.slice(1));
    return ok(f === 'enqueue' ? value : list[0]);
  });
}

function registers(): System {
  return new SerialStore<unknown>(null, ({ op: { f, key, value } }, { get, set }) => {
    if (f === 'read') return ok(get(key));
    const [expected, next] = f === 'cas' ? (value as List) : [get(key), value];
    if (expected !== get(key)) return REJECTED;
    set(key, next);
    return ok(value);
  });
}

/** Serves `set` and `effects`. Only a submission, which is not idempotent, can take effect twice. */
function sets(): System {
  return new SerialStore<List>([], ({ op, isRepeat }, { get, set }) => {
    const { f, key, value } = op;
    if (kindOf(op) === 'read') return ok(get(key));
    if ((isRepeat && f === 'submit') || !get(key).includes(value)) set(key, [...get(key), value]);
    return ok(value);
  });
}

function accounts(): System {
  return new SerialStore<readonly number[]>(Array(ACCOUNTS).fill(BALANCE), ({ op }, { get, set }) => {
    const balances = get(op.key);
    if (op.f === 'read') return ok({ ...balances });
    const { from, to, amount } = op.value as Record<'from' | 'to' | 'amount', number>;
    if (balances[from]! < amount) return REJECTED;
    const debited = balances.with(from, balances[from]! - amount);
    set(op.key, op.f === 'debit' ? debited : debited.with(to, balances[to]! + amount));
    return ok(op.value);
  });
}

/** A lost transfer keeps its debit, and loses only its credit. */
function accountsThatLoseCredits(): System {
  const system = accounts();
  return {
    execute: (request) => system.execute(request),
    lose: (request) => system.execute({ ...request, op: { ...request.op, f: 'debit' } }),
  };
}

/** Serves transactions on registers, on lists and on rows. */
function transactions(): System {
  return new SerialStore<unknown>(null, ({ op }, { get, set }) => {
    const results: MicroOp[] = [];
    for (const [f, key, value] of op.value as MicroOp[]) {
      const list = (get(key) ?? []) as List;
      if (f === 'd' && !list.includes(value)) return REJECTED;
      if (f === 'w') set(key, value);
      if (f === 'd') set(key, without(list, value));
      if (f === 'append' || (f === 'i' && !list.includes(value))) set(key, [...list, value]);
      results.push([f, key, f === 'r' ? get(key) : f === 'rp' ? list : value]);
    }
    return ok(results);
  });
}

function sequences(options: WorkloadOptions): System {
  return new SerialStore<List>([], ({ op: { f, key, value }, process }, { get, set }) => {
    const [list, replica] = [get(key), replicaOf(process, options)];
    if (f === 'read') return ok({ value: list, replica });
    set(key, f === 'add' ? list.toSpliced(insertionIndexOf(Number(value)), 0, value) : without(list, value));
    return ok({ replica });
  });
}

function multiValueRegisters(): System {
  const lastReads = new Map<string, List>();
  // A repeated request replaces the same values as the original, even if its process has read since.
  const contexts = new Map<unknown, List>();
  return new SerialStore<List>([], ({ op, process }, { get, set }) => {
    const session = `${process} ${op.key}`;
    if (op.f === 'read') {
      lastReads.set(session, get(op.key));
      return ok(get(op.key));
    }
    const replaced = contexts.get(op.value) ?? lastReads.get(session) ?? [];
    contexts.set(op.value, replaced);
    const { value } = op.value as { value?: number };
    const others = get(op.key).filter((each) => each !== value && !replaced.includes(each));
    set(op.key, value === undefined ? others : [...others, value]);
    return ok(op.value);
  });
}

function replicas(options: WorkloadOptions): System {
  const store = new GeoStore({ replicas: options.nodeCount });
  return {
    execute: ({ op, process, timeNs }) => store.respond(op, process, timeNs),
    lose: ({ process }) => ok({ replica: replicaOf(process, options) }),
  };
}

function logs(): System {
  const service = new LogService();
  const sendsOf = ({ value }: Invocation): Invocation => ({
    f: 'send',
    value: (value as MicroOp[]).filter(([f]) => f === 'send'),
  });
  return {
    execute: ({ op, process, isRepeat }) => service.respond(isRepeat ? sendsOf(op) : op, process),
    lose: ({ op, process }) => service.respondAndRollBack(op, process),
  };
}

function revisions(): System {
  const store = new RevisionStore();
  return {
    execute: ({ op, process }) => store.respond(op, process),
    lose: ({ op, process }) => store.respondAndRollBack(op, process),
  };
}

function withVictims(system: System, isVictim: (op: Invocation) => boolean): System {
  return { execute: (request) => system.execute(request), lose: (request) => system.lose(request), isVictim };
}

/** The victims are the ids that the system receives only once, so that no retry makes up for a loss. */
function effectsWithoutRetry(): System {
  const system = sets();
  const attempts = new Map<unknown, number>();
  return {
    ...withVictims(system, ({ value }) => attempts.get(value) === 1),
    execute(request) {
      attempts.set(request.op.value, (attempts.get(request.op.value) ?? 0) + 1);
      return system.execute(request);
    },
  };
}

/** By the name of the workload. A suffix after a slash names a narrower defect, or an option. */
export const SYSTEMS: Readonly<Record<string, (options: WorkloadOptions) => System>> = {
  append: transactions,
  backup: revisions,
  bank: accounts,
  'bank/credit': accountsThatLoseCredits,
  causal: registers,
  counter: counters,
  crdt: replicas,
  'crdt/counters': (options) => withVictims(replicas(options), ({ key }) => String(key).includes('counter')),
  effects: sets,
  'effects/once': effectsWithoutRetry,
  log: logs,
  'long-fork': transactions,
  monotonic: counters,
  predicate: transactions,
  queue: queues,
  'queue/backlog': queues,
  register: registers,
  'rw-register': transactions,
  sequence: sequences,
  set: sets,
  siblings: multiValueRegisters,
  'siblings/writes': () => withVictims(multiValueRegisters(), ({ f }) => f === 'write'),
  staleness: registers,
  table: registers,
  'unique-ids': counters,
  watch: revisions,
  'watch/writes': () => withVictims(revisions(), ({ f }) => f === 'write'),
};
