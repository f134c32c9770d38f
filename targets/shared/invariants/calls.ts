/** Lets a monitor follow the calls to one component of a node, and replay them on a reference model. */
import type { InvariantMonitor, ObservedCluster, RunningNode } from '../../../src/index.ts';

type Method = (...args: never[]) => unknown;
type Untyped = (...args: unknown[]) => unknown;
type Args<F> = F extends (...args: infer A) => unknown ? A : never;
type Result<F> = F extends (...args: never[]) => infer R ? R : never;

/** Wraps a method of one object. `wrapper` must make the call once and return its result. */
export function around<T, K extends keyof T>(
  object: T,
  name: K,
  wrapper: (call: (...args: Args<T[K]>) => Result<T[K]>, ...args: Args<T[K]>) => Result<T[K]>,
): void {
  const call = (object[name] as Method).bind(object);
  object[name] = (wrapper as unknown as (call: Method) => unknown).bind(null, call) as T[K];
}

/** Like `after`, this passes on three arguments at most, which is much faster than a rest parameter. */
export function before<T, K extends keyof T>(object: T, name: K, see: (...args: Args<T[K]>) => void): void {
  const [method, observer] = [object[name] as Untyped, see as unknown as Untyped];
  object[name] = ((a: unknown, b: unknown, c: unknown) => {
    observer(a, b, c);
    return method.call(object, a, b, c);
  }) as T[K];
}

export function after<T, K extends keyof T>(
  object: T,
  name: K,
  see: (result: Result<T[K]>, ...args: Args<T[K]>) => void,
): void {
  const [method, observer] = [object[name] as Untyped, see as unknown as Untyped];
  object[name] = ((a: unknown, b: unknown, c: unknown) => {
    const result = method.call(object, a, b, c);
    observer(result, a, b, c);
    return result;
  }) as T[K];
}

/** Reports a violation unless the condition holds. */
export type Check = (holds: boolean, message: string | (() => string)) => void;

export function checkOf(cluster: ObservedCluster<unknown>, invariant: string, node: string): Check {
  return (holds, message) => {
    if (holds) return;
    cluster.fail({ invariant, message: typeof message === 'string' ? message : message(), nodes: [node] });
  };
}

/** A monitor of one start of one node. */
export interface ProcessMonitor<M> {
  afterTurn?(): void;
  onSend?(to: string, message: M): void;
  onMessage?(from: string, message: M): void;
  eventually?(): void;
}

/** Creates monitors for each start of a node, after its first turn: before it has read its disk. */
export function perProcess<P extends object, M>(
  cluster: ObservedCluster<P>,
  create: (node: RunningNode<P>) => readonly ProcessMonitor<M>[],
): InvariantMonitor<P, M> {
  const monitors = new WeakMap<P, readonly ProcessMonitor<M>[]>();
  const of = (program: P | null) => (program && monitors.get(program)) ?? [];
  return {
    afterTurn(node) {
      const known = monitors.get(node.program);
      if (known === undefined) monitors.set(node.program, create(node));
      else for (const each of known) each.afterTurn?.();
    },
    onSend({ program }, to, message) {
      for (const each of of(program)) each.onSend?.(to, message);
    },
    onMessage({ program }, from, message) {
      for (const each of of(program)) each.onMessage?.(from, message);
    },
    eventually() {
      for (const { program } of cluster.nodes) for (const each of of(program)) each.eventually?.();
    },
  };
}
