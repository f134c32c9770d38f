/** Skews the clocks of servers on this machine with libfaketime. `ServerClockFaults` supplies the proof. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClockFaults, Effect, Strobe } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import { NodeClock } from '../linux/agent/node-clock.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { ClockChange } from '../linux/protocol.ts';

export class LocalClockFaults implements ClockFaults {
  readonly #clocks: ReadonlyMap<NodeId, NodeClock>;

  private constructor(clocks: ReadonlyMap<NodeId, NodeClock>) {
    this.#clocks = clocks;
  }

  /** Throws a `FaultlineError` if libfaketime is not installed. */
  static async make({ nodes, runDir }: BackendSpec): Promise<LocalClockFaults> {
    const clocks = new Map<NodeId, NodeClock>();
    for (const node of nodes)
      clocks.set(node, await NodeClock.make({ node, directory: join(runDir, 'data', `${node}.clock`) }, []));
    return new LocalClockFaults(clocks);
  }

  /** The argv prefix for a node's process that is about to start. */
  wrap(node: NodeId): readonly string[] {
    return this.#clocks.get(node)!.wrap();
  }

  /** libfaketime leaks its shared memory when it is killed, and without root it has no private /dev/shm. */
  onProcessGone(pid: number): void {
    for (const name of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`])
      rmSync(join('/dev/shm', name), { force: true });
  }

  bump(nodes: readonly NodeId[], bumpMs: number): Effect {
    return this.#change(nodes, { bumpMs });
  }

  drift(nodes: readonly NodeId[], driftRatio: number): Effect {
    return this.#change(nodes, { driftRatio });
  }

  strobe(nodes: readonly NodeId[], strobe: Strobe): Effect {
    return this.#change(nodes, strobe);
  }

  reset(): Effect {
    for (const clock of this.#clocks.values()) clock.reset();
    return { count: 0, evidence: {} };
  }

  #change(nodes: readonly NodeId[], change: ClockChange): Effect {
    for (const node of nodes) {
      const clock = this.#clocks.get(node)!;
      clock.change(change);
      clock.swing();
    }
    return { count: 0, evidence: { ...change } };
  }
}
