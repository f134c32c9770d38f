/**
 * Stand-ins for what is not simulated. Many packages import a module that they never use, so only use fails.
 */
import type { NodeHost } from '../host.ts';

/** Loading these has side effects on the real process. */
const NEVER_LOADED: Readonly<Record<string, readonly string[]>> = {
  _stream_wrap: ['StreamWrap'],
  domain: ['create', 'createDomain', 'Domain'],
  repl: ['start', 'REPLServer'],
  sqlite: ['DatabaseSync', 'StatementSync', 'backup'],
  test: ['test', 'describe', 'it'],
  wasi: ['WASI'],
  inspector: ['open', 'close', 'waitForDebugger', 'Session'],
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

/** Like `rejectingEach`, for those of the names that this version of Node has. */
export function rejectingPresent(
  host: NodeHost,
  name: string,
  real: object,
  names: readonly string[],
): Record<string, unknown> {
  return rejectingEach(
    host,
    `${name}.`,
    names.filter((each) => each in real),
  );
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
    if (typeof value !== 'object' || value === null || key === 'constants') return [[key, value]];
    return [[key, rejectingEach(host, `${name}.${key}.`, methodsOf(value))]];
  });
  return Object.fromEntries(entries);
}

/** Own and inherited. No getter is called, because some load modules or print warnings. */
function methodsOf(real: object): string[] {
  const inherited = Object.getPrototypeOf(real) as object | null;
  const own = Object.entries(Object.getOwnPropertyDescriptors(real))
    .filter(([name, { value }]) => typeof value === 'function' && name !== 'constructor')
    .map(([name]) => name);
  return inherited === null || inherited === Object.prototype ? own : [...own, ...methodsOf(inherited)];
}

const missingByName = new Map<string, readonly string[]>();

/**
 * Adds a rejecting stand-in for each function that only the real object has, as it may in a later version of
 * Node. A call would otherwise be a `TypeError`, which looks like the program's own.
 */
export function completed<T extends object>(
  host: NodeHost,
  name: string,
  simulated: T,
  real: () => object,
): T {
  const missing = missingByName.get(name) ?? methodsOf(real()).filter((key) => !(key in simulated));
  missingByName.set(name, missing);
  return Object.assign(simulated, rejectingEach(host, `${name}.`, missing));
}

/** A copy of a real module with some exports replaced. Lazy exports stay lazy. */
export function overriding(real: object, overrides: object): object {
  const copy = {};
  if (Object.hasOwn(real, Symbol.toStringTag))
    Object.defineProperty(copy, Symbol.toStringTag, { value: Reflect.get(real, Symbol.toStringTag) });
  for (const [name, { value, get, enumerable = false }] of Object.entries(
    Object.getOwnPropertyDescriptors(real),
  )) {
    const field = get === undefined ? { value, writable: true } : { get: () => get.call(real) };
    if (!(name in overrides)) Object.defineProperty(copy, name, { ...field, enumerable, configurable: true });
  }
  return Object.assign(copy, overrides);
}
