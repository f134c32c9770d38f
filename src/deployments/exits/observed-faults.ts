/** Lets a part of a deployment see the faults that nemeses inject and heal. */
import type { NodeId } from '../../core/node.ts';

/** Calls the observer of a method before the method. Optional methods that are missing stay missing. */
export function observed<T extends object>(
  faults: T,
  observers: Record<PropertyKey, (first: never) => unknown>,
): T {
  return new Proxy(faults, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        if (Object.hasOwn(observers, name)) observers[name]!(args[0] as never);
        return member.apply(target, args);
      };
    },
  });
}

/** An observer of a method whose first argument lists nodes. */
export function perNode(observe: (node: NodeId) => void): (nodes: readonly NodeId[]) => void {
  return (nodes) => {
    for (const node of nodes) observe(node);
  };
}
