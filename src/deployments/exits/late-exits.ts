/**
 * Attributes an exit to a full disk that has just been freed. A program that could not write may take a while
 * to give up: PostgreSQL waits 5 s for its children. Only the incarnation that met the full disk is excused,
 * so a node that fails again after its restart is still found.
 */
import type { NodeExit } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';

/** Independent of `--recovery`, so that a longer or a shrunk run restarts the same nodes. */
const GRACE_NS = 10e9;

/** What the full disks have done to one incarnation. */
interface Exposure {
  /** A write was refused since the disk was last filled. */
  hasRefusal: boolean;
  /** The end of the grace period after the last full disk, and after the last one that refused a write. */
  possibleUntilNs: number;
  provenUntilNs: number;
  pausedAtNs?: number | undefined;
}

export class LateExits {
  readonly #nowNs: () => number;
  readonly #full = new Set<NodeId>();
  readonly #exposures = new Map<NodeId, Exposure>();

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  onFill(node: NodeId): void {
    this.#full.add(node);
  }

  /** Whether its disk is full, or has just been. */
  isExposed(node: NodeId): boolean {
    return this.#full.has(node) || this.causeOf(node) !== undefined;
  }

  /** A program may report a refused write only after the heal. */
  onRefusal(node: NodeId): void {
    const exposure = this.#exposureOf(node);
    if (this.#full.has(node)) exposure.hasRefusal = true;
    else exposure.provenUntilNs = exposure.possibleUntilNs;
  }

  onFree(node: NodeId, isRunning: boolean): void {
    if (!this.#full.delete(node) || !isRunning) return;
    const exposure = this.#exposureOf(node);
    exposure.possibleUntilNs = (exposure.pausedAtNs ?? this.#nowNs()) + GRACE_NS;
    if (exposure.hasRefusal) exposure.provenUntilNs = exposure.possibleUntilNs;
    exposure.hasRefusal = false;
  }

  onPause(node: NodeId): void {
    this.#exposureOf(node).pausedAtNs ??= this.#nowNs();
  }

  /** A paused node cannot exit, so the pause does not count against its grace period. */
  onResume(node: NodeId): void {
    const exposure = this.#exposureOf(node);
    if (exposure.pausedAtNs === undefined) return;
    const pausedNs = this.#nowNs() - exposure.pausedAtNs;
    exposure.possibleUntilNs += pausedNs;
    exposure.provenUntilNs += pausedNs;
    exposure.pausedAtNs = undefined;
  }

  /** The node's incarnation has ended, for whatever reason. */
  onEnd(node: NodeId): void {
    this.#exposures.delete(node);
  }

  /** For an exit at this moment. While the disk is full, the nemesis is responsible for the node. */
  causeOf(node: NodeId): NodeExit['afterFullDisk'] {
    const exposure = this.#exposures.get(node);
    const nowNs = this.#nowNs();
    if (exposure === undefined || this.#full.has(node) || nowNs > exposure.possibleUntilNs) return undefined;
    return nowNs <= exposure.provenUntilNs ? 'proven' : 'possible';
  }

  #exposureOf(node: NodeId): Exposure {
    if (!this.#exposures.has(node))
      this.#exposures.set(node, { hasRefusal: false, possibleUntilNs: -Infinity, provenUntilNs: -Infinity });
    return this.#exposures.get(node)!;
  }
}
