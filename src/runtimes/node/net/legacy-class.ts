/**
 * Constructors like Node's own, which libraries also call without `new` or on an existing object.
 */

export interface LegacyClass<T, A extends unknown[]> {
  new (...args: A): T;
  (this: T, ...args: A): T | undefined;
  prototype: T;
}

/** Each program gets its own constructor and prototype, so what it patches there stays with it. */
export function legacyClass<T extends object, A extends unknown[]>(
  name: string,
  base: { readonly prototype: T },
  initialize: (self: T, ...args: A) => void,
): LegacyClass<T, A> {
  const Class = function (this: T | undefined, ...args: A): T | undefined {
    if (!(this instanceof Class)) return new Class(...args);
    initialize(this, ...args);
    return undefined;
  } as LegacyClass<T, A>;
  Object.defineProperty(Class, 'name', { value: name });
  Object.setPrototypeOf(Class.prototype, base.prototype);
  return Object.setPrototypeOf(Class, base);
}
