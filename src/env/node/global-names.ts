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
  'performance',
  'Math',
  'crypto',
  'fetch',
  'WebSocket',
  'EventSource',
  'WebAssembly',
  'WeakRef',
  'FinalizationRegistry',
  'MessageChannel',
  'BroadcastChannel',
] as const;

export type SimulatedGlobal = (typeof SIMULATED_GLOBALS)[number];
