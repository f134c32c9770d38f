/** The cluster as a nemesis sees it: every result that arrives later can be awaited, and is accounted for. */
import type { Client } from '../client.ts';
import type { Cluster } from '../cluster.ts';
import type { Eventual } from '../eventual.ts';
import { isPromise } from '../maybe-promise.ts';

/** The border between a nemesis' code and faultline's. */
export interface NemesisBorder {
  /** Runs faultline's code. */
  leave<T>(code: () => T): T;
  /** Begins a wait. The returned function ends it, and continues the nemesis with `code`. */
  wait(isFault: boolean): (code: () => void) => void;
  onFaultError(error: unknown): void;
}

export function nemesisCluster(cluster: Cluster, border: NemesisBorder): Cluster {
  const group = (faults: unknown): unknown =>
    typeof faults === 'object' && faults !== null
      ? withMethods(faults, (call) => fault(call, border))
      : faults;
  const faults = new Proxy(cluster.faults, { get: (target, name) => group(Reflect.get(target, name)) });
  const own: Readonly<Record<PropertyKey, () => unknown>> = {
    faults: () => faults,
    servers: () =>
      cluster.servers && withMethods(cluster.servers, (call) => awaitable(call(), border, false)),
    client: () => (process: number, node: string) =>
      nemesisClient(
        border.leave(() => cluster.client(process, node)),
        border,
      ),
  };
  return withOwn(
    withMethods(cluster, (call) => border.leave(call)),
    own,
  );
}

function fault(call: () => unknown, border: NemesisBorder): unknown {
  try {
    return awaitable(border.leave(call), border, true);
  } catch (error) {
    border.onFaultError(error);
    throw error;
  }
}

function awaitable(result: unknown, border: NemesisBorder, isFault: boolean): unknown {
  if (typeof result === 'function') return thenable(result as Eventual<unknown>, border);
  if (!isPromise(result)) return result;
  const resume = border.wait(isFault);
  return new Promise((resolve, reject) => {
    const onError = (error: unknown): void => {
      if (isFault) border.onFaultError(error);
      resume(() => reject(error));
    };
    result.then((value) => resume(() => resolve(value)), onError);
  });
}

/** A fault returns a promise on one deployment and an `Eventual` on another, and `await` must suit both. */
function thenable<T>(eventual: Eventual<T>, border: NemesisBorder): Eventual<T> {
  const start: Eventual<T> = (done) => {
    const resume = border.wait(true);
    try {
      border.leave(() => eventual((value) => resume(() => done(value))));
    } catch (error) {
      border.onFaultError(error);
      resume(() => {});
      throw error;
    }
  };
  const then: Promise<T>['then'] = (...handlers) => new Promise(start).then(...handlers);
  return Object.assign(start, { then });
}

function nemesisClient(client: Client, border: NemesisBorder): Client {
  const invoke: Client['invoke'] = (op, done) => {
    const resume = border.wait(false);
    border.leave(() => client.invoke(op, (completion) => resume(() => done(completion))));
  };
  return withOwn(
    withMethods(client, (call) => border.leave(call)),
    { invoke: () => invoke },
  );
}

/** `around` makes each call of a method. */
function withMethods<T extends object>(object: T, around: (call: () => unknown) => unknown): T {
  return new Proxy(object, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => around(() => member.apply(target, args));
    },
  });
}

function withOwn<T extends object>(object: T, getters: Readonly<Record<PropertyKey, () => unknown>>): T {
  return new Proxy(object, {
    get: (target, name) => (Object.hasOwn(getters, name) ? getters[name]!() : Reflect.get(target, name)),
  });
}
