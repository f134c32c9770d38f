/** Builds scripted histories for tests, one operation per line. */
import { type CheckContext, type FaultRecord, History, type NewOp } from '../../src/index.ts';

export interface OpSpec {
  readonly process: number;
  readonly f: string;
  readonly value?: unknown;
  /** The result. Default: the invocation's value. */
  readonly output?: unknown;
  readonly fromMs: number;
  /** Omitted if the operation never completed. */
  readonly toMs?: number;
  readonly outcome?: 'ok' | 'fail' | 'info';
  readonly error?: string;
  readonly key?: string | number;
  /** The node that served it. */
  readonly node?: string;
}

/** At equal times invocations come first, so that operations that touch are concurrent. */
export function historyOf(specs: readonly OpSpec[]): History {
  const events = specs.flatMap((op): NewOp[] => {
    const { process, f, value = null, fromMs, toMs, outcome = 'ok', error } = op;
    const common = { process, f, ...(op.key === undefined ? {} : { key: op.key }) };
    const invocation: NewOp = { ...common, type: 'invoke', value, timeNs: fromMs * 1e6 };
    if (toMs === undefined) return [invocation];
    const output = 'output' in op ? op.output : value;
    const completion = {
      ...common,
      type: outcome,
      value: output,
      timeNs: toMs * 1e6,
      ...(error && { error }),
      ...(op.node && { node: op.node }),
    };
    return [invocation, completion];
  });
  const rank = (op: NewOp) => (op.type === 'invoke' ? 0 : 1);
  return History.of(events.sort((a, b) => a.timeNs - b.timeNs || rank(a) - rank(b)));
}

/** `what` is `write 4`, `read 4`, `cas 1 2`, `acquire` …; without `toMs` it never completed. */
export type Line = readonly [
  process: number,
  what: string,
  fromMs: number,
  toMs?: number,
  outcome?: OpSpec['outcome'],
];

export function lines(list: readonly Line[], key?: string | number): OpSpec[] {
  return list.map(([process, what, fromMs, toMs, outcome = 'ok']) => {
    const [f, ...rest] = what.split(' ');
    const values = rest.map((word) => (word === 'null' ? null : Number(word)));
    const value = f === 'cas' ? values : f === 'read' ? null : (values[0] ?? null);
    return {
      process,
      f: f!,
      value,
      ...(f === 'read' ? { output: values[0] ?? null } : {}),
      fromMs,
      ...(toMs === undefined ? {} : { toMs }),
      outcome,
      ...(outcome === 'fail' ? { error: f === 'cas' ? 'precondition-failed' : 'unavailable' } : {}),
      ...(key === undefined ? {} : { key }),
    };
  });
}

export function contextOf(context: Partial<CheckContext> = {}): CheckContext {
  return { faults: [], stepsMax: 1_000_000, ...context };
}

/** A graceful stop of n1, which had this many connections with unread data. */
export function stopOf(atMs: number, unread: number | null): FaultRecord {
  const evidence = {
    stopped: ['n1'],
    signal: 'SIGTERM',
    ended: { n1: 'exit code 0' },
    shutdownMs: { n1: 1 },
    unreadRequests: { n1: unread },
  };
  return {
    nemesis: 'restart',
    f: 'terminate',
    nodes: ['n1'],
    atMs,
    untilMs: atMs + 20,
    effectCount: 1,
    evidence,
  };
}

/** A rollout that replaced the pod of n1, behind the clients' Service. */
export function rolloutOf(atMs: number, untilMs: number): FaultRecord {
  const evidence = { service: 'api', stopped: ['n1'], oldPods: { n1: 'api-x (uid 1)' } };
  return { nemesis: 'rollout', f: 'start-rollout', nodes: ['n1'], atMs, untilMs, effectCount: 1, evidence };
}

export function faultOf(atMs: number, untilMs: number | null): FaultRecord {
  return { nemesis: 'partition', f: 'halves', nodes: ['n1'], atMs, untilMs, effectCount: 3, evidence: {} };
}
