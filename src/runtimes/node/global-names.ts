/** The globals of which each program has its own. Its modules see them as variables of an enclosing scope. */
export const SIMULATED_GLOBALS = [
  'globalThis',
  'global',
  'process',
  'console',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
  'queueMicrotask',
  'AbortSignal',
  'Date',
  'Intl',
  'Atomics',
  'performance',
  'Math',
  'crypto',
  'fetch',
  'WebSocket',
  'EventSource',
  'WebAssembly',
  'CompressionStream',
  'DecompressionStream',
  'WeakRef',
  'FinalizationRegistry',
  'PerformanceObserver',
  'navigator',
  'File',
  'MessageChannel',
  'BroadcastChannel',
] as const;

export type SimulatedGlobal = (typeof SIMULATED_GLOBALS)[number];

/** Node's other globals. A program may replace them for itself. */
export const STANDARD_GLOBALS: readonly string[] = Object.getOwnPropertyNames(globalThis).filter(
  (name) => !SIMULATED_GLOBALS.includes(name as SimulatedGlobal) && !name.startsWith('__'),
);
