/**
 * Triggers: events inside a simulated node at which a fault is injected. Most bugs need a fault within a
 * window of milliseconds, which a randomly timed one seldom hits. See docs/reference/search.md.
 */
import type { NodeId } from '../node.ts';

/** The kinds of events, each with a one-line description. All but `start` may be followed by `:NAME`. */
export const TRIGGERS = {
  start: 'a node has restarted',
  role: 'a node reports a new role',
  log: 'a node logs an event',
  file: 'a node has synced a file, or a Node program operates on one',
  send: 'a node sends a message',
  'unsynced-send': 'a node sends a message while its disk has unsynced writes',
} as const;

/** Stands for a random subset of the events that occur in the run. */
export const ANY_TRIGGER = 'any';

/** Which events of a run may fire. */
export interface TriggerSpec {
  readonly patterns: readonly string[];
  /** The nemesis interval. */
  readonly intervalMs: number;
  /** Only their events fire. Null for all nodes. */
  readonly eligibleNodes: readonly NodeId[] | null;
}

/** An event that has fired. */
export interface Trigger {
  /** Such as `log:became-leader`. */
  readonly event: string;
  readonly timeNs: number;
  readonly node: NodeId;
  /** The node that a message was sent to, if any. */
  readonly peer: NodeId | null;
}

/** Decides which events of a running cluster fire. */
export interface TriggerSource {
  /** The latest one that has fired. */
  readonly latest: Trigger | null;
  /** Nothing fires before this call. */
  start(): void;
  /** Replaces the specification for a new round, and stops the firing until the next `start`. */
  reset?(spec: TriggerSpec): void;
  /** Called in the turn in which one fires. */
  onFire: () => void;
}

const LONG_INTERVAL_MS = 5000;

/**
 * With a long nemesis interval, triggers test timeouts such as those of leases. Their faults then last at
 * least one interval, follow one another, and replace the regular ones.
 */
export function areTriggeredFaultsLong(intervalMs: number): boolean {
  return intervalMs > LONG_INTERVAL_MS;
}

/** Whether an event is the one that the pattern names, or of the kind that it names. */
export function matchesTrigger(pattern: string, event: string): boolean {
  return event === pattern || event.startsWith(`${pattern}:`);
}

/** The event that triggered the nemesis operation with this value, if one did. */
export function triggerOf(value: unknown): string | undefined {
  const { trigger } = (value ?? {}) as { readonly trigger?: unknown };
  return typeof trigger === 'string' ? trigger : undefined;
}
