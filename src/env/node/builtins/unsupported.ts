/**
 * Stand-ins for what is not simulated. Many packages import a module that they never use, so only use fails.
 */
import type { NodeHost } from '../host.ts';

/** Loading these has side effects on the real process. */
const NEVER_LOADED: Readonly<Record<string, readonly string[]>> = {
  domain: ['create', 'Domain'],
  repl: ['start'],
  sqlite: ['DatabaseSync'],
  test: ['test', 'describe', 'it'],
  wasi: ['WASI'],
  inspector: ['open', 'Session'],
};

/** A function or base class that ends the run when it is called. */
export function rejecting(host: NodeHost, api: string): () => never {
  // biome-ignore lint/complexity/useArrowFunction: it must be usable with `new` and `extends`.
  return function () {
    return host.unsupported(api);
  };
}

/** A rejecting stand-in for each name. `prefix` completes the name in the error: `tls.`. */
export function rejectingEach(
  host: NodeHost,
  prefix: string,
  names: readonly string[],
): Record<string, unknown> {
  return Object.fromEntries(names.map((name) => [name, rejecting(host, prefix + name)]));
}

/** The functions of the module are rejected, and its constants kept. */
export function unsupportedModule(host: NodeHost, name: string): object {
  const listed = NEVER_LOADED[name];
  const real = (listed === undefined ? process.getBuiltinModule(`node:${name}`) : {}) as Record<
    string,
    unknown
  >;
  const entries = (listed ?? Object.keys(real)).flatMap((key): [string, unknown][] => {
    const value = real[key];
    if (listed !== undefined || typeof value === 'function')
      return [[key, rejecting(host, `${name}.${key}`)]];
    return typeof value === 'object' && key !== 'constants' ? [] : [[key, value]];
  });
  return Object.fromEntries(entries);
}

/** A copy of a real module with some exports replaced. Lazy exports stay lazy. */
export function overriding(real: object, overrides: object): object {
  const copy = {};
  for (const [name, { value, get, enumerable = false }] of Object.entries(
    Object.getOwnPropertyDescriptors(real),
  )) {
    const field = get === undefined ? { value, writable: true } : { get: () => get.call(real) };
    if (!(name in overrides)) Object.defineProperty(copy, name, { ...field, enumerable, configurable: true });
  }
  return Object.assign(copy, overrides);
}
