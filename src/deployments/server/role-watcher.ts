/** The replication role of each server, as far as polling or its log has shown it. */
import type { NodeId } from '../../core/node.ts';
import type { ServerNode } from '../../target/server-target.ts';
import { type ControlClock, sleep, withTimeout } from './timeout.ts';

/** The role of a node that is down, does not respond, or has not been asked. */
export const UNKNOWN_ROLE = 'unknown';
export const FOLLOWER_ROLE = 'follower';
/**
 * The node does not claim to lead, but has not said that it follows either: it may only be starting. Such a
 * node counts as a follower, but `onChange` does not report that unless the node has had another role.
 */
export const NO_CLAIM = 'no claim';

export const REQUEST_POLLING = { intervalMs: 200, timeoutMs: 1000 } as const;

export interface RoleProbe {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Rejects if the node does not respond. */
  ask(node: ServerNode, stop: AbortSignal): Promise<string>;
}

export class RoleWatcher {
  /** Receives each change of a node's role. The last poll that saw a role began `unseenMs` ago. */
  onChange: (node: NodeId, role: string, unseenMs: number | undefined) => void = () => {};
  readonly #clock: ControlClock;
  readonly #roles = new Map<NodeId, string>();
  /** The nodes of which only `NO_CLAIM` is known. */
  readonly #presumedFollowers = new Set<NodeId>();
  /** When the poll began that last returned a node's role. Its response may describe any moment since. */
  readonly #seenMs = new Map<NodeId, number>();
  /** The probes in flight. */
  readonly #probes = new Map<NodeId, AbortController>();
  /** The nodes that have gone down since their probe began, so that its response is out of date. */
  readonly #outdated = new Set<NodeId>();
  #isClosed = false;

  constructor(clock: ControlClock) {
    this.#clock = clock;
  }

  roleOf(node: NodeId): string {
    return this.#presumedFollowers.has(node) ? FOLLOWER_ROLE : (this.#roles.get(node) ?? UNKNOWN_ROLE);
  }

  set(node: NodeId, seen: string): void {
    const previous = this.#roles.get(node) ?? UNKNOWN_ROLE;
    if (seen === NO_CLAIM && previous === UNKNOWN_ROLE) {
      this.#presumedFollowers.add(node);
      return;
    }
    this.#presumedFollowers.delete(node);
    const role = seen === NO_CLAIM ? FOLLOWER_ROLE : seen;
    if (role === previous) return;
    this.#roles.set(node, role);
    const seenMs = this.#seenMs.get(node);
    if (role !== UNKNOWN_ROLE) this.#seenMs.delete(node);
    this.onChange(node, role, seenMs === undefined ? undefined : this.#clock.monotonicMs() - seenMs);
  }

  /** A role does not survive its process. */
  onDown(node: NodeId): void {
    this.#outdated.add(node);
    this.set(node, UNKNOWN_ROLE);
  }

  /** Each node has a loop of its own, so that a paused node does not delay the news of its successor. */
  watch(nodes: readonly ServerNode[], probe: RoleProbe): void {
    for (const node of nodes) void this.#poll(node, probe);
  }

  close(): void {
    this.#isClosed = true;
    for (const probe of this.#probes.values()) probe.abort();
  }

  async #poll(node: ServerNode, { ask, intervalMs, timeoutMs }: RoleProbe): Promise<void> {
    while (!this.#isClosed) {
      const stop = new AbortController();
      this.#probes.set(node.id, stop);
      this.#outdated.delete(node.id);
      const startMs = this.#clock.monotonicMs();
      const role = await withTimeout(timeoutMs, () => ask(node, stop.signal), this.#clock).catch(() => {
        stop.abort();
        return UNKNOWN_ROLE;
      });
      if (!this.#outdated.has(node.id) && !this.#isClosed) {
        this.set(node.id, role);
        if (role !== UNKNOWN_ROLE) this.#seenMs.set(node.id, startMs);
      }
      await sleep(intervalMs, this.#clock);
    }
  }
}
