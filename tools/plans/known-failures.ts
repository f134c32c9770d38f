/**
 * The failures of planted bugs that `npm test` replays from stored plans, instead of searching for them.
 * To add one, list it here and run `npm run plans`.
 */
import path from 'node:path';
import { PROJECT } from '../paths.ts';

export interface KnownFailure {
  readonly target: string;
  readonly bug: string;
  /** The invariant that the plan violates. If omitted, the plan fails the checker that the bug names. */
  readonly invariant?: string;
}

export const KNOWN_FAILURES: readonly KnownFailure[] = [
  { target: 'cache', bug: 'disk-tier-not-invalidated' },
  { target: 'crdt', bug: 'gap-ignored', invariant: 'causal-delivery' },
  { target: 'crdt', bug: 'token-ignored' },
  { target: 'crdt', bug: 'token-ignored', invariant: 'session-tokens' },
  { target: 'kv', bug: 'dot-reuse', invariant: 'unique-dots' },
  { target: 'kv', bug: 'session-token-pruned' },
  { target: 'kv', bug: 'session-token-pruned', invariant: 'session-tokens' },
  { target: 'lab', bug: 'early-timestamp' },
  { target: 'limiter', bug: 'fixed-window' },
  { target: 'log', bug: 'dirty-read' },
  { target: 'log', bug: 'isr-shrinks-early', invariant: 'partition-completeness' },
  { target: 'operator', bug: 'lease-by-wall-clock' },
  { target: 'operator', bug: 'lease-by-wall-clock', invariant: 'single-operator' },
  { target: 'raft', bug: 'lease-by-wall-clock' },
  { target: 'raft', bug: 'log-check-skipped', invariant: 'leader-completeness' },
  { target: 'raft', bug: 'log-check-skipped', invariant: 'log-matching' },
  { target: 'raft', bug: 'log-check-skipped', invariant: 'state-machine-safety' },
  { target: 'raft', bug: 'stale-read' },
  { target: 'raft', bug: 'votes-twice', invariant: 'election-safety' },
  { target: 'raft', bug: 'votes-twice', invariant: 'single-vote' },
  { target: 'scheduler', bug: 'fifo-starvation' },
  { target: 'stream', bug: 'upgrade-forgets-state' },
];

/** Each file in this directory is a reproduction, which `faultline test FILE` also runs. */
export const PLANS_DIRECTORY: string = path.join(PROJECT, 'test/contract/plans');

export function planNameOf({ target, bug, invariant }: KnownFailure): string {
  return `${[target, bug, ...(invariant === undefined ? [] : [invariant])].join('.')}.json`;
}

export function planFileOf(known: KnownFailure): string {
  return path.join(PLANS_DIRECTORY, planNameOf(known));
}
