/**
 * Gates make a schedule of faults wait for events. A gate holds a nemesis operation, such as a heal, until a
 * log or the history shows that the system has noticed the fault. The schedule's times then only give the
 * order of the faults. With a recovery period above 0, the load continues while a gate is closed.
 */
import { execa } from 'execa';
import { COMMAND, type User } from '../cli/user.ts';

/** The options of `node` that make the command apply the gates in its working directory. */
export const GATED_NODE_ARGS: readonly string[] = [
  '--import',
  new URL('../fixtures/gates-preload.mjs', import.meta.url).href,
];

/** By default the recovery period is also the liveness bound, which a slow machine would exceed. */
export const LONG_BOUND = '--checker-option availability.boundMs=60000';

export interface Gate {
  /** The nemesis operation that waits to start. */
  readonly before?: string;
  /** The nemesis operation that waits to complete. */
  readonly after?: string;
  /** The node whose log must match. Default: the history must match. */
  readonly log?: string;
  readonly match: RegExp;
  /** The number of matches. Default: 1. */
  readonly times?: number;
  /** Only text that is written while the gate is closed counts. */
  readonly isNew?: boolean;
}

/** The file for a user's directory. The run must reach every gate, in this order. */
export function gates(...all: readonly Gate[]): { readonly 'gates.json': string } {
  const stored = all.map(({ log, match, ...rest }) => ({
    ...rest,
    file: log === undefined ? 'history.jsonl' : `logs/${log}.log`,
    pattern: match.source,
  }));
  return { 'gates.json': JSON.stringify(stored) };
}

/** Holds the operation until a client operation with this function has succeeded since. */
export function succeedsAfter(after: string, f: string): Gate {
  return { after, match: new RegExp(`"ok".*"${f}"`), isNew: true };
}

/** Like `User.start`, with the user's gates. */
export function startGated(user: User, words: string, env: Readonly<Record<string, string>> = {}) {
  const options = { cwd: user.dir, reject: false, stdin: 'ignore', forceKillAfterDelay: false, env } as const;
  return execa(process.execPath, [...GATED_NODE_ARGS, COMMAND, ...words.split(' ')], options);
}
